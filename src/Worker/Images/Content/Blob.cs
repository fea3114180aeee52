using System.Buffers;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Worker.Images.Content;

/// <summary>A content-addressed blob: its digest and length.</summary>
internal readonly record struct Blob(string Digest, long Size);

/// <summary>Digests as written in OCI documents.</summary>
internal static class Digests
{
    internal const string Sha256 = "sha256:";

    /// <summary>Only the cluster's registry stores content by these digests. Images that hosts run use the other ones.</summary>
    internal const string Sha512 = "sha512:";

    private static readonly SearchValues<char> hex = SearchValues.Create("0123456789abcdef");

    /// <summary>Returns the 64 hexadecimal digits. Because they become a path, anything but a sha256 digest is refused.</summary>
    internal static string Hex(string digest) =>
        IsValid(digest) ? digest[Sha256.Length..] : throw ImageException.Bad($"\"{digest}\" is not a sha256 digest");

    internal static bool IsValid(string digest) => HasFormat(Sha256, 64, digest);

    internal static bool IsSha512(string digest) => HasFormat(Sha512, 128, digest);

    /// <summary>The path of a blob below a store's folder of blobs.</summary>
    internal static string PathOf(string digest) => IsSha512(digest) ? $"sha512/{digest[Sha512.Length..]}" : $"sha256/{Hex(digest)}";

    internal static string Compute(ReadOnlySpan<byte> hash) => Sha256 + Convert.ToHexStringLower(hash);

    private static bool HasFormat(string algorithm, int digits, string digest) =>
        digest.Length == algorithm.Length + digits && digest.StartsWith(algorithm, StringComparison.Ordinal)
            && digest.AsSpan(algorithm.Length).IndexOfAnyExcept(hex) < 0;
}
