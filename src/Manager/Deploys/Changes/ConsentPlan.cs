using Orchestrator.Manager.Deploys.State;
using Orchestrator.Manager.Previews.Problems;
using Orchestrator.Manager.Problems;
using Orchestrator.Manager.Routes.Changes;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.History;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Changes;
using Orchestrator.Shared.Model.Problems;

namespace Orchestrator.Manager.Deploys.Changes;

/// <summary>A request's stand on the losses of its change.</summary>
/// <param name="IsForced">It consents to all, also in a protected stack.</param>
/// <param name="Asks">A person is there, so a loss without consent refuses the request, which is then sent again.</param>
/// <param name="Accepted">The keys or the codes of the losses to which the user has consented.</param>
internal sealed record Consent(bool IsForced, bool Asks, IReadOnlyList<string> Accepted)
{
    internal bool Covers(ClusterProblem loss) => IsForced || Accepted.Any(accepted => accepted == loss.Key || accepted == loss.Code);
}

/// <summary>Decides whether a change may take something away, and what the cluster records of it.</summary>
internal sealed class ConsentPlan(ClusterState state, Command command, ChangePlan plan, Consent consent)
{

    /// <summary>The limits for the keys in the audit trail, whose records are all kept in memory.</summary>
    private const int MaxAuditedKeys = 8, MaxAuditedKeyLength = 60, MaxAuditedServices = 20;

    /// <summary>The reasons why the change is refused without the user's flag, which the last one names.</summary>
    internal List<Problem> CheckProtection()
    {
        if (consent.IsForced)
            return [];
        var removed = plan.Changes.Where(change => change is { Kind: StackItem.ServiceKind, Action: StackAction.Removed })
            .Select(change => state.ServiceIndex.Named(change.Name)!.Spec);
        List<Problem> ofProtection =
        [
            .. from loss in plan.Losses
               where LossPlan.IsProtected(state, loss.Stack) && !IsRepair(loss) && loss.Argument(RouteLossPlan.Renamed) is null
               select new Problem("", $"stack {loss.Stack} is protected, and {Question.For(loss).Text}"),
            .. from spec in removed
               let stack = StackNames.FromLabels(spec.Labels)
               where LossPlan.IsProtected(state, stack)
               select new Problem("", $"stack {stack} is protected, and this change removes service {spec.Name}"),
        ];
        var unasked = plan.Losses.Where(loss => !consent.Asks && !consent.Covers(loss) && !LossPlan.IsProtected(state, loss.Stack))
            .Select(Question.For).Where(question => question.ScriptAnswer is null).ToList();
        if (ofProtection.Count + unasked.Count == 0)
            return [];
        var flags = ofProtection.Count > 0 ? Question.AdviseForce() : new("", Question.DescribeFlags(unasked));
        return [.. ofProtection, .. unasked.Select(question => new Problem("", question.Text)), flags];
    }

    /// <summary>The losses about which the person has to be asked.</summary>
    internal List<Problem> ListQuestions() =>
    [
        .. from loss in plan.Losses
           where consent.Asks && !consent.Covers(loss)
           select Question.For(loss).ToProblem() with { Stamp = plan.Stamp },
    ];

    /// <summary>Every client prints warnings, so the plan's losses, orphans and notices are among them.</summary>
    internal IEnumerable<string> ListWarnings() =>
    [
        .. plan.Losses.Select(loss => $"WARNING: after this change {ToEvent(loss).Rendered().Message}"),
        .. plan.Orphans.Select(DescribeOrphan),
        .. plan.Notices,
    ];

    /// <summary>Null if there is nothing to record.</summary>
    internal ChangeEffects? ListEffects()
    {
        if (plan.Changes.Count + plan.Losses.Count == 0)
            return null;
        var events = plan.Losses.Where(loss => !consent.Covers(loss)).Select(ToEvent).ToList();
        return new()
        {
            Keys = ListKeys(), Events = events,
            Alerts =
            [
                .. events.Where(loss => ProblemFinder.Silenced(state, ExpiryProblems.Mark(state, loss), command.At).NeedsPerson)
                    .Select(loss => AlertText.From(loss, command.At) with { IsEvent = true }),
            ],
        };
    }

    /// <summary>A service that was scaled to zero has nothing that its start could take away.</summary>
    private static bool IsRepair(ClusterProblem loss) => loss.Type == ProblemTypes.ReplicasReset && loss.Argument("former") == "0";

    private string DescribeOrphan(string name) => command is DeployStack deploy && deploy.Disabled.Contains(name)
        ? $"service {name} has no enabled profile, and stays as it is: deploy with its --profile to update it, or with --prune to remove it"
        : $"service {name} is no longer in the file, and stays: deploy with --prune to remove it";

    /// <summary>Each occurrence has a key of its own.</summary>
    private ClusterProblem ToEvent(ClusterProblem loss)
    {
        var arguments = new Dictionary<string, string>(loss.Arguments, StringComparer.Ordinal);
        if (command.By is { } client)
            arguments["by"] = client;
        return loss with
        {
            Key = FormattableString.Invariant($"{loss.Key}/{command.At.ToUnixTimeMilliseconds()}"), Since = command.At, Arguments = arguments,
            Summary = null, Message = null, Advice = null, Command = null, Remedies = [],
        };
    }

    /// <summary>A deploy with a migration changes its services in a later entry, so the stack's own record names them.</summary>
    private Dictionary<string, string> ListKeys()
    {
        var updated = plan.Changes.Where(change => change is { Action: StackAction.Updated, Kind: StackItem.ServiceKind or "stack" }).ToList();
        var keys = updated.Take(MaxAuditedServices).ToDictionary(
            change => StackItem.KeyOf(change.Kind, change.Name), change => Join(change.Settings.Select(setting => setting.Key!)));
        if (updated.Count > 0 && ((command as DeployStack)?.Name ?? (command as RestoreStack)?.Name) is { } stack)
            keys[$"stack {stack}"] = Join(updated.SelectMany(change => change.Settings.Select(setting => $"{change.Name}: {setting.Key}")));
        return keys;
    }

    private static string Join(IEnumerable<string> keys)
    {
        var all = keys.ToList();
        var shown = all.Where(key => key.Length <= MaxAuditedKeyLength).Take(MaxAuditedKeys).ToList();
        if (shown.Count < all.Count)
            shown.Add(FormattableString.Invariant($"{all.Count - shown.Count} more"));
        return string.Join(", ", shown);
    }
}
