namespace Orchestrator.Files;

/// <summary>Tells text from binary data as Git does: text has no NUL among its first bytes.</summary>
public static class TextContent
{
    private const int TestedBytes = 8000;

    public static bool IsText(Stream content)
    {
        Span<byte> start = stackalloc byte[TestedBytes];
        return !start[..content.ReadAtLeast(start, TestedBytes, throwOnEndOfStream: false)].Contains((byte)0);
    }
}
