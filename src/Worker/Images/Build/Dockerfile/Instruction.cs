using System.Collections.Immutable;

namespace Orchestrator.Worker.Images.Build.Dockerfile;

/// <summary>One instruction of a Dockerfile as written, before substitution.</summary>
internal sealed record Instruction
{
    /// <summary>First line, counted from 1.</summary>
    public required int Line { get; init; }

    /// <summary>The last line, with its here-documents.</summary>
    public int LastLine { get; init; }

    /// <summary>Upper case, <c>COPY</c>.</summary>
    public required string Keyword { get; init; }

    /// <summary>The whole instruction on one line, as progress shows it.</summary>
    public required string Text { get; init; }

    /// <summary>
    /// <c>--name=value</c> in front of the arguments, in the order of the file. The value of a flag without <c>=</c> is empty.
    /// </summary>
    public ImmutableArray<KeyValuePair<string, string>> Flags { get; init; } = [];

    /// <summary>The text after the keyword and the flags.</summary>
    public string Rest { get; init; } = "";

    /// <summary>The arguments when <see cref="Rest"/> is a JSON array of strings.</summary>
    public ImmutableArray<string>? Exec { get; init; }

    /// <summary>The here-documents that the instruction begins, in their order.</summary>
    public ImmutableArray<HereDocument> Documents { get; init; } = [];

    /// <summary>The character that escapes the next one and continues a line.</summary>
    public char Escape { get; init; } = '\\';

    /// <summary>The value of a flag that can be given once; null if it is not given.</summary>
    internal string? Flag(string name)
    {
        foreach (var (key, value) in Flags)
        {
            if (key == name)
                return value;
        }
        return null;
    }

    /// <summary>The values of a flag that can be repeated.</summary>
    internal IEnumerable<string> FlagValues(string name) => Flags.Where(f => f.Key == name).Select(f => f.Value);

    /// <summary>Whether a flag is on: <c>--link</c> and <c>--link=true</c>; null if it is not given.</summary>
    internal bool? Switch(string name) => Flag(name) is { } value ? value is "" || bool.Parse(value) : null;
}

/// <summary>A mistake in a Dockerfile.</summary>
/// <param name="Column">Counted from 1.</param>
internal sealed record DockerfileProblem(int Line, int Column, string Message)
{
    public override string ToString() => $"{Line}:{Column}: {Message}";
}

/// <summary>A parsed Dockerfile; it can be built if there are no problems.</summary>
/// <param name="Warnings">Lint warnings about parts that work and may not do what their author wants.</param>
internal sealed record ParsedDockerfile(
    ImmutableArray<Instruction> Instructions, ImmutableArray<DockerfileProblem> Problems, ImmutableArray<DockerfileProblem> Warnings);

/// <summary>A build stage: the instructions from one FROM to the next.</summary>
/// <param name="Index">Its number, counted from 0, which COPY --from accepts, too.</param>
/// <param name="Name">The lower-case name after AS.</param>
/// <param name="Steps">The instructions after <paramref name="From"/>.</param>
internal sealed record Stage(int Index, string? Name, Instruction From, ImmutableArray<Instruction> Steps)
{
    /// <summary>Whether <c>--target</c>, <c>FROM</c> or <c>--from</c> means this stage.</summary>
    internal bool Is(string reference) =>
        reference.Equals(Name, StringComparison.OrdinalIgnoreCase)
            || (reference is [>= '0' and <= '9', ..] && reference == Index.ToString(System.Globalization.CultureInfo.InvariantCulture));
}
