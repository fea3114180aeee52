using System.Text;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Cli.Output;

/// <summary>
/// Standard output or standard error for text. It escapes control characters, so that no name, label or error can command the terminal.
/// A string keeps its line ends and tabs. The values in an interpolated string lose them too, so that they cannot forge a line.
/// </summary>
internal sealed class TerminalWriter(TextWriter target) : TextWriter
{
    /// <summary>The output of <c>--quiet</c>.</summary>
    internal static TerminalWriter Discard { get; } = new(Null);

    /// <summary>The stream without escaping: for orch's own control sequences, and for text that has been escaped before.</summary>
    internal TextWriter Raw => target;

    public override Encoding Encoding => target.Encoding;

    internal Task WriteAsync(EscapedText text) => WriteAsync(text.ToString());

    internal Task WriteLineAsync(EscapedText text) => WriteLineAsync(text.ToString());

    internal void WriteLine(EscapedText text) => WriteLine(text.ToString());

    public override void Write(char value) => Write(new string(value, 1));

    public override void Write(char[] buffer, int index, int count) => Write(new string(buffer, index, count));

    public override void Write(string? value) => target.Write(Escape(value));

    public override void WriteLine() => target.WriteLine();

    public override void WriteLine(string? value) => target.WriteLine(Escape(value));

    public override Task WriteAsync(string? value) => target.WriteAsync(Escape(value));

    public override Task WriteLineAsync(string? value) => target.WriteLineAsync(Escape(value));

    public override Task WriteLineAsync() => target.WriteLineAsync();

    public override void Flush() => target.Flush();

    public override Task FlushAsync() => target.FlushAsync();

    public override Task FlushAsync(CancellationToken cancellationToken) => target.FlushAsync(cancellationToken);

    private static string Escape(string? text) => ControlCharacters.EscapeKeepingLines(text ?? "");
}
