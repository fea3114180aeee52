using System.Text;
using Orchestrator.Worker.Images.Build.Steps;

namespace Orchestrator.Worker.Images.Build.Progress;

/// <summary>
/// Converts a command's output to text for progress. A character that is split between two reads is complete after the second.
/// </summary>
internal sealed class OutputDecoder(Action<BuildStream, string> write)
{
    private readonly Decoder stdout = Encoding.UTF8.GetDecoder();
    private readonly Decoder stderr = Encoding.UTF8.GetDecoder();

    internal void Add(BuildStream stream, ReadOnlySpan<byte> bytes) => Add(stream, bytes, flush: false);

    internal void Finish()
    {
        Add(BuildStream.Stdout, [], flush: true);
        Add(BuildStream.Stderr, [], flush: true);
    }

    private void Add(BuildStream stream, ReadOnlySpan<byte> bytes, bool flush)
    {
        var decoder = stream == BuildStream.Stderr ? stderr : stdout;
        Span<char> text = new char[Encoding.UTF8.GetMaxCharCount(bytes.Length + 4)];
        var length = decoder.GetChars(bytes, text, flush);
        if (length > 0)
            write(stream, new(text[..length]));
    }
}
