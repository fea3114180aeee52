using System.Collections.Concurrent;
using System.Security.Cryptography;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Worker.Images.Content;

namespace Orchestrator.Worker.Images.ClusterRegistry;

/// <summary>A blob upload that a client sends in one request or in several. The requests for one upload run one at a time.</summary>
internal sealed class Upload(string id, string repository, BlobWriter writer, Pins.Scope scope) : IDisposable
{
    /// <summary>No layer that a host could unpack is as large.</summary>
    private const long MaxSize = FreeSpaceGuard.MaxLayerBytes;

    private const int ChunkSize = 256 * 1024;

    internal string Id { get; } = id;

    internal string Repository { get; } = repository;

    internal long Length => writer.Length;

    internal SemaphoreSlim Gate { get; } = new(1);

    /// <summary>The time at which the last request for it ended. Protected by its lock.</summary>
    internal long LastUsed { get; set; }

    internal bool IsOver { get; private set; }

    /// <summary>
    /// Appends what a body holds. If it breaks off, the bytes until then stay, and the client can continue after them. If it is too long
    /// for the registry or the disk, the upload ends.
    /// </summary>
    internal async Task AppendAsync(Stream body, CancellationToken stop)
    {
        try
        {
            await ReceiveAsync(body, stop);
        }
        catch (RegistryFault)
        {
            Dispose();
            throw;
        }
    }

    private async Task ReceiveAsync(Stream body, CancellationToken stop)
    {
        var buffer = new byte[ChunkSize];
        while (await body.ReadAsync(buffer, stop) is > 0 and var read)
        {
            if (Length + read > MaxSize)
                throw new RegistryFault(
                    413, "SIZE_INVALID", $"the upload is longer than {MaxSize >> 30} GB, the most that the registry takes");
            Write(buffer.AsSpan(0, read));
        }
    }

    private void Write(ReadOnlySpan<byte> chunk)
    {
        try
        {
            writer.Write(chunk);
        }
        catch (IOException failure)
        {
            throw new RegistryFault(507, "SIZE_INVALID", $"this node cannot write to its disk: {failure.Message}", failure);
        }
    }

    /// <summary>Stores the content under its digest.</summary>
    /// <exception cref="RegistryFault">It has another digest.</exception>
    internal async Task<Blob> CommitAsync(string digest)
    {
        try
        {
            return await Task.Run(() => writer.Commit(digest));
        }
        catch (ImageException other)
        {
            throw new RegistryFault(400, "DIGEST_INVALID", other.Message, other);
        }
    }

    public void Dispose()
    {
        IsOver = true;
        writer.Dispose();
        scope.Dispose();
    }
}

/// <summary>The uploads at this node. They end with the daemon: clients then begin again.</summary>
internal sealed class Uploads(CopyStore content, TimeProvider time) : IDisposable
{
    /// <summary>The maximum time between two requests of a client.</summary>
    private static readonly TimeSpan IdleTimeout = TimeSpan.FromHours(1);

    /// <summary>Each one has an open file.</summary>
    private const int MaxOpen = 1000;

    private readonly ConcurrentDictionary<string, Upload> open = new(StringComparer.Ordinal);

    /// <exception cref="RegistryFault">There are too many, or the disk is almost full.</exception>
    internal Upload Begin(string repository)
    {
        if (open.Count >= MaxOpen)
            throw new RegistryFault(429, "TOOMANYREQUESTS", $"{MaxOpen} uploads are under way at this node: try again later");
        content.EnsureFreeSpace(0);
        var scope = content.Protect();
        var upload = new Upload(
            Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(16)), repository, content.Blobs.Writer(scope), scope)
        {
            LastUsed = time.GetTimestamp(),
        };
        return open[upload.Id] = upload;
    }

    /// <summary>Uses an upload for one call. One that is over afterwards is forgotten.</summary>
    /// <exception cref="RegistryFault">There is no such upload in the repository.</exception>
    internal async Task<T> UseAsync<T>(string repository, string id, Func<Upload, Task<T>> act, CancellationToken stop)
    {
        if (!open.TryGetValue(id, out var upload) || upload.Repository != repository)
            throw Unknown(id);
        await upload.Gate.WaitAsync(stop);
        try
        {
            return upload.IsOver ? throw Unknown(id) : await act(upload);
        }
        finally
        {
            upload.LastUsed = time.GetTimestamp();
            if (upload.IsOver)
                open.TryRemove(id, out _);
            upload.Gate.Release();
        }
    }

    /// <summary>Ends the uploads whose clients have gone.</summary>
    internal void Expire()
    {
        foreach (var upload in open.Values.Where(u => time.GetElapsedTime(u.LastUsed) > IdleTimeout && u.Gate.Wait(0)))
        {
            open.TryRemove(upload.Id, out _);
            upload.Dispose();
            upload.Gate.Release();
        }
    }

    public void Dispose()
    {
        foreach (var upload in open.Values)
            upload.Dispose();
    }

    private static RegistryFault Unknown(string id) => RegistryFault.NotFound(
        "BLOB_UPLOAD_UNKNOWN", $"upload {id} is not known at this node: it has ended, or the daemon was started again; begin a new one");
}
