namespace Orchestrator.Shared.Model.Users;

/// <summary>An entry such as <c>pr-*</c> among a deployer's stacks: a prefix and <c>*</c>.</summary>
public static class StackPattern
{
    public static bool IsPattern(string entry) => entry is [_, .., '*'];

    /// <summary>The <c>*</c> matches no <c>_</c>, because the stack <c>pr-1_db</c> would get the name <c>pr-1_db_data</c>.</summary>
    public static bool Matches(string entry, string stack) =>
        IsPattern(entry) && stack.StartsWith(entry[..^1], StringComparison.Ordinal)
        && stack.Skip(entry.Length - 1).All(c => char.IsAsciiLetterOrDigit(c) || c is '.' or '-');

    /// <summary>The stack that begins an object's name, as in <c>pr-17_web</c>; null unless the pattern matches it.</summary>
    public static string? FindStack(string entry, string name)
    {
        var end = IsPattern(entry) && name.Length >= entry.Length ? name.IndexOf('_', entry.Length - 1) : -1;
        return end > 0 && Matches(entry, name[..end]) ? name[..end] : null;
    }
}
