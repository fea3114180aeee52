using System.Text;

namespace Orchestrator.Shared.Masking;

/// <summary>Writes <c>${NAME}</c> for the values of stored variables in a text. No other code searches for them. Immutable.</summary>
public sealed class ValueMask
{
    /// <summary>A shorter value, such as <c>1</c> or <c>true</c>, occurs in other texts by chance.</summary>
    public const int MinLength = 6;

    /// <summary>The length of the shortest form: one character in quotes.</summary>
    private const int KeyLength = 3;

    /// <summary>Stands for the part of a program's output that a message leaves out.</summary>
    private const char Cut = '…';

    /// <summary>By their first characters, the longest first.</summary>
    private readonly Dictionary<long, Form[]> forms;

    /// <summary>By stack: the masks of the stacks that store a value for which this mask has another stack's name.</summary>
    private readonly Dictionary<string, Lazy<ValueMask>> ofStacks = new(StringComparer.Ordinal);

    /// <param name="values">A name may have several. A short value counts only in the quotes in which messages repeat it.</param>
    public ValueMask(IEnumerable<KeyValuePair<string, string>> values) : this([], values)
    {
    }

    private ValueMask(IEnumerable<Form> known, IEnumerable<KeyValuePair<string, string>> values) => forms = known
        .Concat(values.SelectMany(ListForms))
        .DistinctBy(form => form.Text, StringComparer.Ordinal).OrderByDescending(form => form.Text.Length)
        .GroupBy(form => KeyOf(form.Text)).ToDictionary(same => same.Key, same => same.ToArray());

    private enum TextKind
    {
        Complete,
        Message,
        Unfinished,
    }

    public static ValueMask None { get; } = new([]);

    public bool IsEmpty => forms.Count == 0;

    /// <summary>Whether <see cref="For"/> gives some stack another mask.</summary>
    internal bool DependsOnStack => ofStacks.Count > 0;

    private IEnumerable<Form> AllForms => forms.Values.SelectMany(same => same);

    public static string Reference(string name) => $"${{{name}}}";

    /// <summary>The mask for a reader of several stacks.</summary>
    public static ValueMask Combine(IReadOnlyDictionary<string, List<KeyValuePair<string, string>>> valuesByStack)
    {
        var all = valuesByStack.Values.SelectMany(values => values).ToList();
        var mask = new ValueMask(all);
        var chosen = mask.AllForms.ToHashSet();
        foreach (var (stack, own) in valuesByStack)
        {
            if (!new ValueMask(own).AllForms.All(chosen.Contains))
                mask.ofStacks[stack] = new(() => new(own.Concat(all)));
        }

        return mask;
    }

    /// <summary>
    /// Hides the same values in a text of this stack, and prefers its own names. Another stack's name would tell that both store one value.
    /// </summary>
    public ValueMask For(string? stack) => stack is not null && ofStacks.TryGetValue(stack, out var own) ? own.Value : this;

    /// <summary>A mask with more values. A value that this mask has keeps its name.</summary>
    public ValueMask With(IEnumerable<KeyValuePair<string, string>> values) => new(AllForms, values);

    public string Hide(string text) => Scan(text, TextKind.Complete).Shown;

    /// <summary>
    /// Also hides the part of a value that a cut has left. Never use it for a text that its reader can choose: that reader could guess a
    /// value one character at a time.
    /// </summary>
    public string HideInMessage(string text) => Scan(text, TextKind.Message).Shown;

    /// <summary>Takes a chunk of a stream. A line's end holds nothing back, because each line of a value is hidden by itself.</summary>
    /// <returns>The end that may begin a value is held back. Put it before the next chunk, or hide it at the end of the stream.</returns>
    public (string Shown, string Held) HideInChunk(string text) =>
        Scan(text, text.EndsWith('\n') ? TextKind.Complete : TextKind.Unfinished);

    private static IEnumerable<Form> ListForms(KeyValuePair<string, string> variable) => variable.Value.Length switch
    {
        0 => [],
        < MinLength => [new($"'{variable.Value}'", $"'{Reference(variable.Key)}'")],
        _ => ValueForms.List(variable.Value).Where(text => text.Length >= MinLength)
            .Select(text => new Form(text, Reference(variable.Key))),
    };

    private static long KeyOf(ReadOnlySpan<char> text) => ((long)text[0] << 32) | ((long)text[1] << 16) | text[2];

    private (string Shown, string Held) Scan(string text, TextKind kind)
    {
        if (IsEmpty)
            return (text, "");
        var (shown, copied, at) = (default(StringBuilder), 0, 0);
        while (at < text.Length && !(kind == TextKind.Unfinished && MayBeginForm(text.AsSpan(at))))
        {
            var followsCut = kind == TextKind.Message && at > 0 && text[at - 1] == Cut;
            var found = FindStart(text.AsSpan(at), kind) ?? (followsCut ? FindEnd(text.AsSpan(at)) : null);
            if (found is var (form, length))
            {
                (shown ??= new()).Append(text, copied, at - copied).Append(form.Reference);
                at += length;
                copied = at;
            }
            else
            {
                at++;
            }
        }

        return (shown?.Append(text, copied, at - copied).ToString() ?? text[..at], text[at..]);
    }

    /// <summary>The form with which the text begins: the whole form, or in a message its part before a cut.</summary>
    private (Form Form, int Length)? FindStart(ReadOnlySpan<char> text, TextKind kind)
    {
        if (text.Length < KeyLength || !forms.TryGetValue(KeyOf(text), out var candidates))
            return null;
        foreach (var form in candidates)
        {
            var length = text.CommonPrefixLength(form.Text);
            var isCut = kind == TextKind.Message && length >= MinLength && text[length..].StartsWith(Cut);
            if (length == form.Text.Length || isCut)
                return (form, length);
        }

        return null;
    }

    /// <summary>The longest end of a form with which the text begins.</summary>
    private (Form Form, int Length)? FindEnd(ReadOnlySpan<char> text)
    {
        (Form Form, int Length)? found = null;
        foreach (var form in AllForms)
        {
            for (var length = found?.Length + 1 ?? MinLength; length < Math.Min(form.Text.Length, text.Length + 1); length++)
            {
                if (form.Text.AsSpan().EndsWith(text[..length]))
                    found = (form, length);
            }
        }

        return found;
    }

    private bool MayBeginForm(ReadOnlySpan<char> text)
    {
        foreach (var form in text.Length < KeyLength ? AllForms : forms.GetValueOrDefault(KeyOf(text), []))
        {
            if (form.Text.Length > text.Length && form.Text.AsSpan().StartsWith(text))
                return true;
        }

        return false;
    }

    private sealed record Form(string Text, string Reference);
}
