namespace Orchestrator.Shared.Model.Engine;

/// <summary>The default <c>PATH</c>, used when neither the image nor the user sets one. It is Docker's value.</summary>
public static class SearchPath
{
    public const string Default = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";
}
