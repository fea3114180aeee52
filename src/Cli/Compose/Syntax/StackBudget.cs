using Orchestrator.Shared.Compose;

namespace Orchestrator.Cli.Compose.Syntax;

/// <summary>Ends the reading of a file or a stack that is beyond a limit.</summary>
internal sealed class StackLimitException(SourceLocation at, string message) : Exception(message)
{
    internal SourceLocation At => at;
}

/// <summary>
/// Counts the size of a stack while it is read. Variables, <c>extends</c>, <c>include</c>, env files and port ranges each let a short text
/// stand for a long one, so the lengths of the files limit nothing. Both limits are beyond what a manager accepts.
/// </summary>
internal sealed class StackBudget
{
    internal const int MaxValues = 1_000_000;
    internal const int MaxCharacters = 64 << 20;

    private long values;
    private long characters;

    /// <summary>The part of the stack that is being read, for the message.</summary>
    internal SourceLocation At { get; set; }

    /// <exception cref="StackLimitException">The stack is too large.</exception>
    internal void Count(long moreValues, long moreCharacters)
    {
        const string Counted = "up to here, counting every use of variables, files, extends, include and port ranges";
        if ((values += moreValues) > MaxValues)
            throw new StackLimitException(At, $"the stack has more than {MaxValues} values {Counted}");
        if ((characters += moreCharacters) > MaxCharacters)
            throw new StackLimitException(At, $"the stack has more than {MaxCharacters >> 20} MiB of text {Counted}");
    }

    /// <summary>Counts one use of a text, and returns it.</summary>
    /// <exception cref="StackLimitException">The stack is too large.</exception>
    internal string? Count(string? text)
    {
        Count(0, text?.Length ?? 0);
        return text;
    }

    /// <summary>Counts a value with everything in it.</summary>
    /// <exception cref="StackLimitException">The stack is too large.</exception>
    internal void Count(ComposeNode node)
    {
        Count(1, (node as ScalarNode)?.Text.Length ?? 0);
        foreach (var item in (node as SequenceNode)?.Items ?? [])
            Count(item);
        foreach (var entry in (node as MappingNode)?.Entries ?? [])
        {
            Count(entry.Key);
            Count(entry.Value);
        }
    }
}
