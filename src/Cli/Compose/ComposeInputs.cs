using Orchestrator.Cli.Compose.Syntax;
using Orchestrator.Shared.Model;

namespace Orchestrator.Cli.Compose;

/// <summary>The files of a stack, and everything else that their meaning depends on.</summary>
internal sealed record ComposeInputs
{
    /// <summary>The files in order. Later files are merged over earlier ones.</summary>
    public required IReadOnlyList<ComposeText> Files { get; init; }

    /// <summary>The folder of the first file, as an absolute path. Relative paths start here.</summary>
    public required string Folder { get; init; }

    /// <summary>The user's home folder, for paths that begin with <c>~</c>.</summary>
    public string Home { get; init; } = "/";
    public IReadOnlyDictionary<string, string> Environment { get; init; } = new Dictionary<string, string>();

    /// <summary>Looks up a variable that the cluster keeps for the stack; null if it keeps none of that name.</summary>
    public Func<string, string?> Stored { get; init; } = static _ => null;

    /// <summary>Lists the names of the variables that the cluster keeps for the stack.</summary>
    public Func<IEnumerable<string>> StoredNames { get; init; } = static () => [];

    /// <summary>Gets the name of each variable whose value comes from a <c>.env</c> that no flag has named.</summary>
    internal Action<string> UsedFromDotEnv { get; init; } = static _ => { };

    /// <summary>Whether the stack must not get the file at an absolute path. <see cref="ReadFile"/> does not find such a file.</summary>
    internal Predicate<string> IsWithheld { get; init; } = static _ => false;

    /// <summary>Gives a file in spite of its problems, without the values that are wrong.</summary>
    internal bool SkipsChecks { get; init; }

    /// <summary>Null if the files are not read for a deploy.</summary>
    public DeployedStack? Deployed { get; init; }

    /// <summary>The lifetime of <see cref="Deployed"/>, if the files are read as a preview.</summary>
    public TimeSpan? ExpireAfter { get; init; }

    /// <summary>The name of the stack, if the files are not read for a deploy.</summary>
    public string? Name { get; init; }

    /// <summary>The files with variables, of which later ones win. Null: <c>.env</c> in <see cref="Folder"/>.</summary>
    public IReadOnlyList<ComposeText>? EnvFiles { get; init; }

    /// <summary>The enabled profiles. Empty: those of <c>COMPOSE_PROFILES</c>.</summary>
    public IReadOnlyList<string> Profiles { get; init; } = [];

    /// <summary>Gives the permission bits of a file by its absolute path; null if they are not known.</summary>
    public Func<string, UnixFileMode?> FindMode { get; init; } = static _ => null;

    /// <summary>Only <see cref="FormerReadingPlan"/> changes this and the next two.</summary>
    internal EnvSyntax EnvSyntax { get; init; } = EnvSyntax.Compose;

    /// <summary>Whether <c>env_file: .env</c> adds the stored variables.</summary>
    internal bool PassesStored { get; init; } = true;

    /// <summary>Whether <see cref="ProjectName"/> supplies its variable.</summary>
    internal bool HasProjectName { get; init; } = true;

    /// <summary>Leaves variables as they are in the files.</summary>
    public bool KeepsVariables { get; init; }

    /// <summary>
    /// Reads a file by its absolute path; null when the file is missing. Reading stops soon after <see cref="FileText.MaxBytes"/>, which
    /// is enough to refuse it.
    /// </summary>
    public Func<string, byte[]?> ReadFile { get; init; } = static _ => null;

    /// <summary>
    /// The text of the file at an absolute path; null when it is missing. If the bytes are not text, adds a problem and returns an empty
    /// text.
    /// </summary>
    internal string? ReadText(string path, string shown, ProblemList problems, StackBudget budget) =>
        Read(path, budget) is { } bytes ? FileText.Read(shown, bytes, problems) ?? "" : null;

    /// <summary>Calls <see cref="ReadFile"/>, and counts what it read.</summary>
    internal byte[]? Read(string path, StackBudget budget)
    {
        const int valuesPerFile = 10;
        var bytes = ReadFile(path);
        budget.Count(valuesPerFile, bytes?.Length ?? 0);
        return bytes;
    }
}

/// <summary>
/// A file of a stack. The name is as the user wrote it, for messages. The path is absolute, or null if the text came from standard input.
/// </summary>
internal sealed record ComposeText(string Name, ReadOnlyMemory<byte> Bytes, string? Path);

/// <summary>The stack that was read, or every problem in its files. Both come with warnings.</summary>
internal sealed record ComposeResult(ComposeFile? File, IReadOnlyList<Problem> Problems, IReadOnlyList<string> Warnings)
{
    /// <inheritdoc cref="InputUsage.Unset"/>
    public IReadOnlyCollection<string> Unset { get; init; } = [];
}
