using System.IO.Hashing;
using Orchestrator.Shared.Streams;

namespace Orchestrator.Files;

/// <summary>
/// The hash that tells whether a mounted file has changed: XXH128, as in rsync. SHA-256 would take up to ten times as long as the
/// reading. A forged collision could only hide its author's own change.
/// </summary>
public sealed class ContentHash
{
    private readonly XxHash128 hash = new();

    public static string Compute(Stream content)
    {
        var sum = new ContentHash();
        Span<byte> buffer = stackalloc byte[CopyBuffer.Size];
        for (int read; (read = content.Read(buffer)) > 0;)
            sum.Append(buffer[..read]);
        return sum.Finish();
    }

    public void Append(ReadOnlySpan<byte> part) => hash.Append(part);

    /// <summary>In hexadecimal.</summary>
    public string Finish() => Convert.ToHexStringLower(hash.GetHashAndReset());
}
