namespace Orchestrator.Manager.ProjectFiles.Changes;

/// <summary>A plan's objection to the mounts of a change. No flag lifts a refusal.</summary>
internal sealed record MountFinding(string Text, bool Refuses)
{
    internal static MountFinding Refusal(string text) => new(text, Refuses: true);

    internal static MountFinding Warning(string text) => new($"WARNING: {text}", Refuses: false);
}
