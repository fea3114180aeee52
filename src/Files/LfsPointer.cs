namespace Orchestrator.Files;

/// <summary>Recognises the text that a checkout has in place of a file of Git LFS until that file is fetched.</summary>
public static class LfsPointer
{
    /// <summary>The lines with the version and the hash alone are longer.</summary>
    private const int MinBytes = 100;

    private const int MaxBytes = 1023;

    /// <summary>False spares the caller the reading of the file.</summary>
    public static bool HasSize(long size) => size is >= MinBytes and <= MaxBytes;

    public static bool Matches(Stream content)
    {
        Span<byte> text = stackalloc byte[MaxBytes + 1];
        return Matches(text[..content.ReadAtLeast(text, text.Length, throwOnEndOfStream: false)]);
    }

    public static bool Matches(ReadOnlySpan<byte> text) =>
        HasSize(text.Length) && text.StartsWith("version https://git-lfs.github.com/spec/v1"u8)
        && text.IndexOf("\noid sha256:"u8) > 0 && text.IndexOf("\nsize "u8) > 0;
}
