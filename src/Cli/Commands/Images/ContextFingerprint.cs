using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text;
using Orchestrator.Files.Archives;

namespace Orchestrator.Cli.Commands.Images;

/// <summary>The fingerprint of a build context.</summary>
/// <param name="IsSmall">Sending the files takes no longer than asking whether the daemon still has them.</param>
/// <param name="Hash">
/// A hash that identifies exactly the files that the folder has now. A daemon that got them for an earlier build finds them by it. Null:
/// the folder is small, or one of its files is so recent that it could change without a trace.
/// </param>
internal sealed record ContextFingerprint(bool IsSmall, string? Hash)
{
    private const int SmallFileLimit = 200;

    private const long SmallByteLimit = 4 << 20;

    /// <summary>File systems count time in steps of up to two seconds.</summary>
    private static readonly TimeSpan timestampGranularity = TimeSpan.FromSeconds(2);

    /// <summary>Reads only the files' status where the system tells their versions, and their content elsewhere.</summary>
    internal static ContextFingerprint Compute(ContextFolder folder, DateTimeOffset now, CancellationToken stop)
    {
        var files = new List<ContextFile>();
        folder.Walk(files.Add, stop);
        // The library that hashes takes longer to load than a small build takes.
        if (files.Count < SmallFileLimit && files.Sum(file => file.Status.Size) < SmallByteLimit)
            return new(IsSmall: true, null);
        using var hash = SHA256.Create();
        using var known = new CryptoStream(Stream.Null, hash, CryptoStreamMode.Write);
        known.Write(Encoding.UTF8.GetBytes($"{Environment.MachineName}\n{folder.Top}\n{folder.Dockerfile}\n"));
        var (tar, recent) = (new TarComposer(known), (now - timestampGranularity).ToUnixTimeSeconds());
        foreach (var file in files)
        {
            stop.ThrowIfCancellationRequested();
            if (file.Status.Version?.ChangedSeconds >= recent)
                return new(IsSmall: false, null);
            if (file is { Status.Version: { } version, Indexed: null })
            {
                known.Write(MemoryMarshal.AsBytes($"{file.Name}\0".AsSpan()));
                known.Write(MemoryMarshal.AsBytes(version.Values.AsSpan()));
            }
            else
            {
                file.WriteTo(tar, folder.Files, "");
            }
        }

        known.FlushFinalBlock();
        return new(IsSmall: false, Convert.ToHexStringLower(hash.Hash!));
    }
}
