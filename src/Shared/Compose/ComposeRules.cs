using Orchestrator.Shared.Model;

namespace Orchestrator.Shared.Compose;

/// <summary>
/// What a stack file says about a service beyond its spec. Each deploy derives these words from the file and its dialect. They stand in
/// a label, which every client sends back, and whose change replaces no task.
/// </summary>
public static class ComposeRules
{
    /// <summary>The service's label with the words, separated by commas.</summary>
    public const string Label = "orch.compose";

    /// <summary>Every service has it. Without it, a client of 0.15.0 would drop the keys that Docker's client ignores.</summary>
    public const string Keys = "keys";

    /// <summary>The file has no restart policy, port or route, so an exit with 0 can complete the service.</summary>
    public const string OneShot = "one-shot";

    /// <summary>Only an exit during its own deploy completes such a service. After a later one it is restarted.</summary>
    public const string Recycled = "recycled";

    /// <summary>A deploy without <c>-c</c> reads the override file.</summary>
    public const string Override = "override";

    /// <summary>A task is not killed before it was healthy once.</summary>
    public const string SlowStart = "slow-start";

    /// <summary>The container's label with its own names for others: <c>NAME:ALIAS</c>, separated by commas.</summary>
    public const string LinksLabel = "orch.links";

    /// <summary>The service's label with its <c>container_name</c>. A label of the container would replace its tasks.</summary>
    public const string ContainerNameLabel = "orch.container_name";

    /// <summary>The container's label with its domain name.</summary>
    public const string DomainLabel = "orch.domainname";

    /// <summary>After so many failures in a row, a replica gives up its container's files, because they may be the cause.</summary>
    public const int FailuresUntilCleanStart = 3;

    public static IReadOnlyList<string> All { get; } = [Keys, OneShot, Override, Recycled, SlowStart];

    /// <summary>Whether a deploy writes the label to record a service's rules.</summary>
    public static bool IsRuleLabel(string name) => name is Label or Dialect.Label or ReleaseLabel.Name;

    /// <param name="labels">Those of a service.</param>
    public static string[] ListWords(IReadOnlyDictionary<string, string> labels) => Split(labels, Label);

    /// <param name="labels">Those of a service.</param>
    public static bool Has(IReadOnlyDictionary<string, string> labels, string rule) =>
        ListWords(labels).Contains(rule, StringComparer.Ordinal);

    /// <summary>Whether the tasks of the slot stand for one container, as under Compose. Each run of a job is a new one.</summary>
    /// <param name="labels">Those of the task's service.</param>
    public static bool KeepsIdentity(IReadOnlyDictionary<string, string> labels, ServiceTask task) =>
        task.JobIteration is null && Dialect.Of(labels).KeepsContainers;

    public static string[] ListLinks(ContainerSpec container) => Split(container.Labels, LinksLabel);

    private static string[] Split(IReadOnlyDictionary<string, string> labels, string name) =>
        labels.GetValueOrDefault(name)?.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries) ?? [];
}
