using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text;

namespace Orchestrator.Cli.Commands.Images;

/// <summary>The fingerprint of a build context, computed from the status of its files without reading them.</summary>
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

    internal static ContextFingerprint Compute(ContextFolder folder, DateTimeOffset now, CancellationToken stop)
    {
        using var known = new MemoryStream();
        known.Write(Encoding.UTF8.GetBytes($"{Environment.MachineName}\n{folder.Top}\n{folder.Dockerfile}\n"));
        var (files, bytes, youngest) = (0, 0L, 0L);
        folder.Walk(
            (_, name, status) =>
            {
                known.Write(MemoryMarshal.AsBytes(name.AsSpan()));
                // Owner, mode and attributes cannot change without changing the ctime.
                known.Write(MemoryMarshal.AsBytes<long>(
                [
                    0, (long)status.Device, (long)status.Inode, status.Size, status.ModifiedSeconds, status.ModifiedNanoseconds,
                    status.ChangedSeconds, status.ChangedNanoseconds,
                ]));
                (files, bytes, youngest) = (files + 1, bytes + status.Size, Math.Max(youngest, status.ChangedSeconds));
            },
            stop);
        var isSmall = files < SmallFileLimit && bytes < SmallByteLimit;
        // The library that hashes takes longer to load than a small build takes.
        return new(
            isSmall,
            isSmall || youngest >= (now - timestampGranularity).ToUnixTimeSeconds()
                ? null
                : Convert.ToHexStringLower(SHA256.HashData(known.GetBuffer().AsSpan(0, (int)known.Length))));
    }
}
