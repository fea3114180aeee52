namespace Orchestrator.Shared.Model;

/// <summary>A user's consent to the deploy of one commit of a watched branch, after its preview.</summary>
/// <param name="Flags">Those of <c>orch stack deploy</c>, with the user's answers and the stamp of the stack. None has a space.</param>
public sealed record WatchApproval(string Commit, IReadOnlyList<string> Flags)
{
    /// <summary>Null for a label that holds no approval.</summary>
    public static WatchApproval? Parse(string label) => label.Split(' ') is [[_, ..] commit, .. var flags] ? new(commit, flags) : null;

    public string ToLabel() => string.Join(' ', [Commit, .. Flags]);
}
