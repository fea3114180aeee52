using System.Text;

namespace Orchestrator.Shared.Model.Changes;

/// <summary>A text, with the parts that variables have filled.</summary>
/// <param name="Spans">In order, and inside the text.</param>
public sealed record FilledText(string Text, IReadOnlyList<VariableSpan> Spans)
{
    /// <summary>Null if the spans, which a client has stated, do not fit the text.</summary>
    public static FilledText? Create(string text, IReadOnlyList<VariableSpan> spans)
    {
        var end = 0;
        foreach (var span in spans)
        {
            if (span.Start < end || span.Length < 0 || span.Length > text.Length - span.Start)
                return null;
            end = span.Start + span.Length;
        }

        return new(text, spans);
    }

    public string ValueOf(VariableSpan span) => Text.Substring(span.Start, span.Length);

    public IEnumerable<KeyValuePair<string, string>> ListValues() => Spans.Select(span => KeyValuePair.Create(span.Name, ValueOf(span)));

    /// <param name="value">Gives a variable's other value; null if it stays.</param>
    public FilledText Refill(Func<string, string?> value)
    {
        var (text, spans, end) = (new StringBuilder(), new List<VariableSpan>(), 0);
        foreach (var span in Spans)
        {
            var part = value(span.Name) ?? ValueOf(span);
            text.Append(Text, end, span.Start - end);
            spans.Add(new(span.Name, text.Length, part.Length));
            text.Append(part);
            end = span.Start + span.Length;
        }

        return new(text.Append(Text, end, Text.Length - end).ToString(), spans);
    }

    public VariableField ToField(string owner, string key) => new(owner, key, StackInputs.DigestOf(Text)) { Spans = Spans };
}
