using Orchestrator.Tests.Histories.Model;

namespace Orchestrator.Tests.Histories;

/// <summary>A history draws a step only if it has all topics of that step.</summary>
[Flags]
internal enum Topics
{
    None = 0,
    Code = 1,
    Settings = 2,
    Uploads = 4,
    Database = 8,
    Renames = 16,
    Failures = 32,
    Restarts = 64,
    Backups = 128,
    Registry = 256,

    /// <summary>These steps need two workers beside the manager.</summary>
    Nodes = 512,

    /// <summary>A stored variable, a second Compose file, and a tag that moves.</summary>
    Inputs = 1024,

    /// <summary>A folder in which the application and migrations delete, rename, change owners and modes, and hold a file open.</summary>
    Site = 2048,
}

/// <summary>One event of a history: an edit of the project, or an operation in the cluster.</summary>
internal sealed record Step(string Name, Topics Topics, int Weight = 1)
{
    internal Func<Project, EditContext, Project>? Edit { get; init; }

    internal Func<HistoryRun, Task>? Operate { get; init; }

    public override string ToString() => Name;
}

/// <param name="Number">The step's position in its history.</param>
internal sealed record EditContext(int Number, StackModel Stack)
{
    internal string Content => $"laptop {Number}";
}
