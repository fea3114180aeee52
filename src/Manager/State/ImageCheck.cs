namespace Orchestrator.Manager.State;

/// <summary>The last daily check of the services' tags. It is stored, so that another leader repeats neither it nor its notice.</summary>
internal sealed record ImageCheck(DateTimeOffset At)
{
    /// <summary>The running images that a notice has named, as <c>REPOSITORY:TAG@DIGEST</c>.</summary>
    public IReadOnlyList<string> Announced { get; init => field = value ?? []; } = [];
}
