using System.Globalization;
using System.IO.Compression;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Backups.State;

/// <summary>
/// A backup of a whole swarm. A line names the format, a line of JSON is the <see cref="BackupHeader"/>, then comes the state as in a
/// snapshot, compressed and encrypted, and at the end the SHA-256 of everything before it.
/// </summary>
/// <remarks>
/// Every later release reads this format. A new format gets another number, and keeps the first line and the checksum, so that this release
/// can name it in its error.
/// </remarks>
public static class BackupFile
{
    /// <summary>The largest backup in bytes. It is made and opened in memory.</summary>
    public const int MaxBytes = SwarmRestoreRequest.MaxBackupBytes;

    private const string Mark = "orch-backup ";
    private const int Format = 1;
    private const int TagBytes = 16;

    /// <summary>Each backup has a key of its own, which encrypts once, so the nonce need not differ.</summary>
    private static readonly byte[] Nonce = new byte[12];

    /// <param name="host">The host name of this manager.</param>
    /// <exception cref="BackupException">The secret cannot be used, or the state is too large.</exception>
    public static byte[] Write(ClusterState state, string host, BackupSecret secret, DateTimeOffset now)
    {
        if (state is not { Swarm: { } swarm, Security: not null })
            throw new BackupException("the swarm is still being set up: try again in a moment");
        var (header, key) = secret.Seal(
            new() { Release = Release.Version, Created = now, Swarm = swarm.Id, Host = host, SealedBy = "", Salt = [] });
        byte[] head = [.. Encoding.ASCII.GetBytes(string.Create(CultureInfo.InvariantCulture, $"{Mark}{Format}\n")),
            .. BackupJson.BackupHeader.Write(header), (byte)'\n'];
        var content = Compress(state);
        var file = new byte[head.Length + content.Length + TagBytes + SHA256.HashSizeInBytes];
        head.CopyTo(file, 0);
        var body = file.AsSpan(head.Length..^SHA256.HashSizeInBytes);
        using var cipher = new AesGcm(key, TagBytes);
        cipher.Encrypt(Nonce, content, body[..^TagBytes], body[^TagBytes..], head);
        SHA256.HashData(file.AsSpan(..^SHA256.HashSizeInBytes), file.AsSpan(^SHA256.HashSizeInBytes..));
        return file;
    }

    /// <exception cref="BackupException">The file is damaged, foreign or of a newer release, or the secret is not the one that sealed
    /// it.</exception>
    public static async Task<(BackupHeader Header, ClusterState State)> ReadAsync(
        ReadOnlyMemory<byte> file, BackupSecret secret, CancellationToken stop)
    {
        var (header, head) = ReadHeader(file.Span);
        var content = Decrypt(file.Span, head, secret.Open(header), header);
        try
        {
            using var packed = new MemoryStream(content);
            await using var plain = new GZipStream(packed, CompressionMode.Decompress);
            return (header, await StateSnapshot.ReadAsync(plain, stop));
        }
        catch (Exception e) when (e is JsonException or InvalidDataException or KeyNotFoundException or ArgumentException)
        {
            throw new BackupException($"the state in the backup cannot be read: {e.Message}", e);
        }
    }

    /// <summary>Checks what can be checked without the secret.</summary>
    /// <returns>The header, and the length of the part before the content.</returns>
    private static (BackupHeader Header, int Head) ReadHeader(ReadOnlySpan<byte> file)
    {
        if (!file.StartsWith(Encoding.ASCII.GetBytes(Mark)))
            throw new BackupException(
                file.IsEmpty ? "the backup is empty" : "this is not a backup of a swarm, as \"orch swarm backup\" writes it");
        if (file.Length < SHA256.HashSizeInBytes + TagBytes
            || !SHA256.HashData(file[..^SHA256.HashSizeInBytes]).AsSpan().SequenceEqual(file[^SHA256.HashSizeInBytes..]))
            throw new BackupException(
                "the backup is damaged or incomplete, because its checksum is wrong: copy it again, or use another one");
        var first = file.IndexOf((byte)'\n');
        var format = Encoding.ASCII.GetString(file[Mark.Length..first]);
        if (format != Format.ToString(CultureInfo.InvariantCulture))
            throw new BackupException($"the backup has format {format}, and orch {Release.Version} reads format {Format}: restore it with the release that wrote it, or a later one");
        var head = first + 1 + file[(first + 1)..].IndexOf((byte)'\n') + 1;
        var header = BackupJson.BackupHeader.Read(file[(first + 1)..head])!;
        if (Version.TryParse(header.Release, out var wrote) && wrote > Version.Parse(Release.Version))
            throw new BackupException($"orch {header.Release} wrote the backup, and this is {Release.Version}, which would lose what it does not know: install {header.Release} or a later release here");
        return (header, head);
    }

    private static byte[] Decrypt(ReadOnlySpan<byte> file, int head, byte[] key, BackupHeader header)
    {
        var body = file[head..^SHA256.HashSizeInBytes];
        var content = new byte[body.Length - TagBytes];
        using var cipher = new AesGcm(key, TagBytes);
        try
        {
            cipher.Decrypt(Nonce, body[..^TagBytes], body[^TagBytes..], content, file[..head]);
            return content;
        }
        catch (AuthenticationTagMismatchException wrong)
        {
            throw new BackupException(
                header.SealedBy == BackupHeader.ByKey ? BackupSecret.WrongKey : SwarmRestoreRequest.WrongPassphrase, wrong);
        }
    }

    private static byte[] Compress(ClusterState state)
    {
        using var packed = new MemoryStream();
        using (var packing = new GZipStream(packed, CompressionLevel.Fastest, leaveOpen: true))
        {
            foreach (var line in StateSnapshot.Lines(state))
            {
                packing.Write(line);
                if (packed.Length > MaxBytes - (1 << 20))
                    throw new BackupException($"the swarm's state is too large for a backup, which has at most {MaxBytes >> 20} MiB: remove secrets and configs that nothing uses");
            }
        }

        return packed.ToArray();
    }
}
