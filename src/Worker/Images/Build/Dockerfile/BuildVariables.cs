using System.Runtime.CompilerServices;

namespace Orchestrator.Worker.Images.Build.Dockerfile;

/// <summary>
/// The variables that a Dockerfile can use at some point. All variables of a build share one count of the text that they insert, because a
/// few lines that double a value would otherwise fill the memory.
/// </summary>
internal sealed class BuildVariables(Func<string, string?> lookup)
{
    internal const int MaxCharacters = 16 << 20;

    private StrongBox<long> Characters { get; init; } = new();

    /// <summary>Other variables of the same build.</summary>
    internal BuildVariables With(Func<string, string?> other) => new(other) { Characters = Characters };

    /// <exception cref="FormatException">The variables have inserted too much text.</exception>
    internal string? Find(string name)
    {
        var value = lookup(name);
        Count(value?.Length ?? 0);
        return value;
    }

    /// <exception cref="FormatException">The variables have inserted too much text.</exception>
    internal void Count(long characters)
    {
        if (Interlocked.Add(ref Characters.Value, characters) > MaxCharacters)
            throw new FormatException($"the variables of the build insert more than {MaxCharacters >> 20} MiB of text");
    }
}
