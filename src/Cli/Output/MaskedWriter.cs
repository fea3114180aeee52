using System.Text;
using Orchestrator.Shared.Masking;

namespace Orchestrator.Cli.Output;

/// <summary>Hides stored values in a stream of text, also where a value lies in two writes. Disposing it ends the stream.</summary>
internal sealed class MaskedWriter(TextWriter target, ValueMask mask) : TextWriter
{
    private string held = "";

    public override Encoding Encoding => target.Encoding;

    public override void Write(char value) => Write(new string(value, 1));

    public override void Write(string? value) => target.Write(Take(value));

    public override Task WriteAsync(string? value) => target.WriteAsync(Take(value));

    public override Task WriteLineAsync(string? value) => target.WriteLineAsync(TakeLast(value));

    public override void Flush() => target.Flush();

    public override Task FlushAsync(CancellationToken cancellationToken) => target.FlushAsync(cancellationToken);

    protected override void Dispose(bool disposing)
    {
        if (disposing && held.Length > 0)
            target.Write(TakeLast(""));
        base.Dispose(disposing);
    }

    private string Take(string? value)
    {
        (var shown, held) = mask.HideInChunk(held + value);
        return shown;
    }

    private string TakeLast(string? value)
    {
        (var shown, held) = (mask.Hide(held + value), "");
        return shown;
    }
}
