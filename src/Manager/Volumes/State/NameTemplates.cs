using System.Buffers;
using System.Text;

namespace Orchestrator.Manager.Volumes.State;

/// <summary>Compares names of volumes and hosts that have placeholders, without knowing a task.</summary>
/// <remarks>Apply depends on the results, so a change here needs a capability.</remarks>
internal static class NameTemplates
{
    /// <summary>Stands for a number or an id. No stack's name has it, so it cannot complete one.</summary>
    private const char Varying = '#';

    private static readonly SearchValues<char> Digits = SearchValues.Create($"0123456789{Varying}");

    private static readonly string[] VaryingFields = [".Task.Slot", ".Task.ID", ".Service.ID", ".Node.ID", ".Node.Hostname"];

    /// <summary>Fills in the plain placeholders. Any other template stays as it is.</summary>
    internal static string Expand(string source, string service) => !source.Contains("{{", StringComparison.Ordinal)
        ? source
        : VaryingFields.Aggregate(
            source.Replace("{{ ", "{{", StringComparison.Ordinal).Replace(" }}", "}}", StringComparison.Ordinal)
                .Replace("{{.Service.Name}}", service, StringComparison.Ordinal)
                .Replace("{{.Task.Name}}", $"{service}.{Varying}", StringComparison.Ordinal),
            (text, name) => text.Replace("{{" + name + "}}", $"{Varying}", StringComparison.Ordinal));

    /// <summary>Equal for the expanded <c>data_{{.Task.Slot}}</c> and for <c>data_2</c>.</summary>
    internal static string Generalize(string name)
    {
        var pattern = new StringBuilder(name.Length);
        foreach (var c in name)
        {
            var next = char.IsAsciiDigit(c) ? Varying : c;
            if (next != Varying || pattern.Length == 0 || pattern[^1] != Varying)
                pattern.Append(next);
        }

        return pattern.ToString();
    }

    /// <summary>Whether two expanded names with the same <see cref="Generalize"/> can mean one object.</summary>
    internal static bool Overlap(string a, string b) =>
        HaveNumbers(a, b, (x, y) => x.SequenceEqual(y) || x.Contains(Varying) || y.Contains(Varying));

    /// <summary>As <see cref="Overlap"/>, but the first name means every object that the second one can mean.</summary>
    internal static bool Covers(string a, string b) => HaveNumbers(a, b, (x, y) => x.SequenceEqual(y) || x.Contains(Varying));

    /// <summary>Whether the name is the expanded one, or begins with the text before its first placeholder.</summary>
    internal static bool MayYield(string expanded, string name) => expanded.IndexOf(Varying, StringComparison.Ordinal) is >= 0 and var at
        ? name.StartsWith(expanded[..at], StringComparison.Ordinal)
        : name == expanded;

    /// <summary>Compares the names' numbers in pairs. It allocates nothing, because it runs for each pair of similar volumes.</summary>
    private static bool HaveNumbers(ReadOnlySpan<char> a, ReadOnlySpan<char> b, Func<ReadOnlySpan<char>, ReadOnlySpan<char>, bool> match)
    {
        while (TakeNumber(ref a) is { IsEmpty: false } x && TakeNumber(ref b) is { IsEmpty: false } y)
        {
            if (!match(x, y))
                return false;
        }

        return true;
    }

    private static ReadOnlySpan<char> TakeNumber(scoped ref ReadOnlySpan<char> text)
    {
        var start = text.IndexOfAny(Digits);
        var rest = start < 0 ? [] : text[start..];
        var length = rest.IndexOfAnyExcept(Digits) is >= 0 and var end ? end : rest.Length;
        text = rest[length..];
        return rest[..length];
    }
}
