using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Compose;

namespace Orchestrator.Cli.Compose.Parsing.Services;

/// <summary>
/// Turns the stack's dialect into the <see cref="ComposeRules"/> of one service. A deployed service keeps the rules that it has, so that
/// its tasks stay, until the file states another dialect or the label itself.
/// </summary>
internal sealed class ServiceRules
{
    private readonly DeployedStack stack;
    private readonly MapReader body;

    /// <summary>The words of the label in the file; null if the file leaves them to the deploy.</summary>
    private readonly string[]? stated;

    /// <summary>The spec whose rules stay; null if the service is new, or changes its dialect.</summary>
    private readonly ServiceSpec? kept;

    /// <summary>Null for a deployed service that has stored none.</summary>
    private readonly Dialect? dialect;

    private readonly bool hasComposeDefaults;
    private readonly bool isStatedSwarm;
    private readonly bool mayEnd;
    private readonly bool mayStartSlowly;

    internal ServiceRules(DeployedStack stack, DialectChoice choice, MapReader body, string key)
    {
        this.stack = stack;
        this.body = body;
        Deployed = stack.Find(key);
        var stored = Deployed is null ? null : Dialect.FromLabels(Deployed.Labels);
        kept = choice.IsStated && choice.Value != stored ? null : Deployed;
        dialect = kept is null ? choice.Value : stored;
        var deploy = body.Map("deploy");
        var labels = deploy?.Labels("labels") ?? [];
        stated = labels.ContainsKey(ComposeRules.Label) ? ComposeRules.ListWords(labels) : null;

        // Compose's defaults are those of a single container on one host.
        var isSingle = deploy?.Entries.All(setting => setting.Key is "resources" or "labels") ?? true;
        var isOfCompose = dialect is null ? Had(ComposeRules.SlowStart) : dialect == Dialect.Compose;
        hasComposeDefaults = isOfCompose && isSingle;
        isStatedSwarm = choice.IsStated && choice.Value == Dialect.Swarm;

        // A detection may be wrong. Then a seed must not repeat, and a slow database must not be killed for ever.
        var isDetectedSwarm = dialect == Dialect.Swarm && !isStatedSwarm;
        var mayBeCompose = isDetectedSwarm && isSingle;
        mayStartSlowly = hasComposeDefaults || mayBeCompose;
        mayEnd = hasComposeDefaults || (mayBeCompose && !choice.HasVersion);
    }

    /// <summary>Null for a new service.</summary>
    internal ServiceSpec? Deployed { get; }

    internal string Stack => stack.Name;

    /// <summary>The service runs without <see cref="ComposeRules.Keys"/>, which new services of both dialects get.</summary>
    internal bool IgnoresKeys
    {
        get
        {
            if (stated is not null)
                return !stated.Contains(ComposeRules.Keys, StringComparer.Ordinal);
            if (Deployed is null || Had(ComposeRules.Keys))
                return false;
            return dialect != Dialect.Compose;
        }
    }

    /// <summary>Whether <c>network_mode</c> wins over <c>ports</c>. It goes on winning in a service that runs without them.</summary>
    internal bool DropsPorts => hasComposeDefaults || kept is { EndpointSpec: null or { Ports.Count: 0 } };

    /// <summary>Gives the service its restart policy, and the labels that record its rules.</summary>
    /// <param name="onFailure">The stack's setting. A stack that rolls back wants to know of a failure soon.</param>
    internal ComposeService Apply(ComposeService service, DeployFailureAction? onFailure)
    {
        var words = new SortedSet<string>(stated ?? Choose(service, onFailure), StringComparer.Ordinal);
        foreach (var word in words.Except(ComposeRules.All, StringComparer.Ordinal))
        {
            body.Problems.Add(
                body.Map("deploy")!.LocationWithin("labels", ComposeRules.Label),
                $"{body.Subject}.deploy.labels: {ComposeRules.Label} accepts {string.Join(", ", ComposeRules.All)}, not '{word}'");
        }

        if (stack.ReadsOverride)
            words.Add(ComposeRules.Override);
        var isMeantToEnd = words.Contains(ComposeRules.OneShot) || service.RunsAtEveryDeploy is not null;
        if (isMeantToEnd && service is { RestartPolicy: null, Mode.IsJob: false })
            service = service with { RestartPolicy = new() { Condition = RestartCondition.OnFailure } };
        var labels = new Dictionary<string, string>(service.ServiceLabels, StringComparer.Ordinal);
        if (words.Count > 0)
            labels[ComposeRules.Label] = string.Join(',', words);
        if (dialect is not null)
            (labels[Dialect.Label], labels[ReleaseLabel.Name]) = (dialect.Name, ReleaseLabel.Value);
        return service with { ServiceLabels = labels };
    }

    private IEnumerable<string> Choose(ComposeService service, DeployFailureAction? onFailure)
    {
        if (IgnoresKeys)
            yield break;
        yield return ComposeRules.Keys;
        if (service.Mode.IsJob)
            yield break;
        if (service.RestartPolicy is null && IsOneShot(service))
            yield return ComposeRules.OneShot;
        if (mayStartSlowly && service.Canary is null && onFailure != DeployFailureAction.Rollback)
            yield return ComposeRules.SlowStart;
    }

    /// <summary>
    /// Compose would not restart a failed container either, but then a server would stay down after its node's failure. The decision is
    /// made once, because a route or more replicas must not replace the tasks.
    /// </summary>
    private bool IsOneShot(ComposeService service)
    {
        if (kept is not null && Had(ComposeRules.OneShot))
            return !isStatedSwarm;
        if (kept is { TaskTemplate.RestartPolicy: null })
            return false;
        return mayEnd && service is { Ports.Count: 0, Routes.Count: 0, Autoscale: null };
    }

    private bool Had(string rule) => Deployed is not null && ComposeRules.Has(Deployed.Labels, rule);
}
