using Microsoft.Extensions.Logging;
using Orchestrator.Manager.Routes.Acme.Protocol;
using Orchestrator.Manager.Routes.State.Certificates;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Manager.Routes.Acme;

/// <summary>The state of <see cref="CertificateLoop"/>: the names to plan, the steps under way, and the registration.</summary>
/// <remarks>
/// A name has at most one step under way, and is not planned during it. No step starts in the turn that writes the name's record, so a step
/// always acts on what a majority has stored.
/// </remarks>
/// <param name="since">The time at which this leader began to look after the certificates.</param>
/// <param name="wakeup">Set when a step has ended.</param>
internal sealed class CertificateReconciler(StepRunner runner, DateTimeOffset since, Wakeup wakeup, ILogger log)
{
    /// <summary>The names that a turn plans, and that it takes from each step's queue.</summary>
    internal const int MaxPlansPerTurn = 128;

    private readonly CertificateQueue queue = new();
    private readonly Dictionary<string, HostSchedule> schedules = new(StringComparer.Ordinal);
    private readonly OrderedDictionary<string, RunningStep> running = new(StringComparer.Ordinal);
    private Task<(string? Url, AcmeException? Failure)>? registration;

    internal IEnumerable<Task> Running => running.Values.Select(step => (Task?)step.Result).Append(registration).OfType<Task>();

    /// <summary>Collects the steps that have ended, plans changed names, and starts steps. The caller writes the commands next.</summary>
    internal Decision Turn(ClusterState state, DateTimeOffset now, CancellationToken stop)
    {
        queue.Follow(state, now);
        state = state with { LeadsSince = since };
        var edits = new OrderedDictionary<string, SiteCertificate>(StringComparer.Ordinal);
        var stored = AccountPlan.Find(state);
        var account = Collect(state, CollectRegistration(state, stored, now), edits, now);
        PlanChanged(state, edits, now);

        var commands = new List<Command>();
        DateTimeOffset? wakeAt = null;
        if (queue.Waiting(CertificateStep.Sign).Count > 0 && PrivateCaIssuer.CreateIfNeeded(state, now) is { } create)
            commands.Add(create);
        else if (account == stored)
            wakeAt = Decision.Earlier(Register(state, ref account, now, stop), Start(state, edits, now, stop));
        if (edits.Count > 0 || account != stored)
            commands.Add(new EditCertificates { Certificates = [.. edits.Values], Account = account == stored ? null : account, At = now });

        // Apply drops an edit of a record that has changed since, so the name is planned again in any case.
        foreach (var host in edits.Keys)
            queue.Replan(host);
        return new(commands, queue.HasChanged ? now : Decision.Earlier(wakeAt, queue.NextWake));
    }

    /// <summary>The steps of one kind that run side by side. Signing waits for nothing, so its number bounds the time of a turn.</summary>
    private static int MaxRunning(CertificateStep step) => step switch
    {
        CertificateStep.Sign => 16,
        CertificateStep.Advance => 8,
        _ => 4,
    };

    private static bool NeedsAccount(CertificateStep step) =>
        step is not (CertificateStep.Sign or CertificateStep.CleanUp or CertificateStep.CheckAddresses);

    private AcmeAccount? CollectRegistration(ClusterState state, AcmeAccount? account, DateTimeOffset now)
    {
        if (registration is not { IsCompleted: true } ended || account is null)
            return account;
        registration = null;
        var (url, failure) = ended.GetAwaiter().GetResult();
        if (failure is null)
        {
            log.Registered(url!);
            return account with { Url = url, Email = AccountPlan.Email(state.Swarm!.Spec.Acme!), Failure = null };
        }

        // The key of a deactivated account is refused for ever.
        var failed = RetryPlan.Fail(account, failure, state.Index, now);
        log.AuthorityFailed(account.Directory, failed.Failure!.RetryAt, failure.Message);
        return failure.ProblemType == "unauthorized" ? failed with { Key = EcKeys.Generate(), Url = null } : failed;
    }

    private AcmeAccount? Collect(
        ClusterState state, AcmeAccount? account, OrderedDictionary<string, SiteCertificate> edits, DateTimeOffset now)
    {
        foreach (var (host, step) in running.Where(entry => entry.Value.Result.IsCompleted).ToList())
        {
            running.Remove(host);
            queue.Replan(host);
            var result = step.Result.GetAwaiter().GetResult();
            (var record, schedules[host]) = result;
            if (result.Failure is { } failure)
            {
                record = RetryPlan.Fail(record, failure, HostNames.UsesPrivateCa(host) ? "" : account!.Directory, step.Index, now);
                log.OrderFailed(host, record.Failure!.RetryAt, failure.Message);
            }
            else if (record.Issued is { } issued && issued.Chain != step.Before.Issued?.Chain)
            {
                log.CertificateIssued(host, issued.NotAfter);
            }

            if (record != step.Before)
                edits[host] = record;
            if (account is not null)
                account = AccountPlan.AfterStep(account, step.Step, result.Failure, state.Index, now);
        }

        return account;
    }

    private void PlanChanged(ClusterState state, OrderedDictionary<string, SiteCertificate> edits, DateTimeOffset now)
    {
        for (var plans = 0; plans < MaxPlansPerTurn && queue.TakeChanged() is { } host; plans++)
        {
            if (running.ContainsKey(host) || edits.ContainsKey(host))
                continue;
            var decision = CertificatePlan.Plan(state, host, ScheduleOf(host), now);
            if (decision.Edit is { } edit)
            {
                edits[host] = edit;
                if (edit.Alert is { } alert && alert != state.SiteCertificates.GetValueOrDefault(host)?.Alert)
                    log.CertificateEnds(host, alert.NotAfter);
            }
            else if (decision.Step is { } step)
            {
                queue.Waiting(step).Add(host);
            }
            else if (!state.SiteCertificates.ContainsKey(host))
            {
                schedules.Remove(host);
            }

            if (decision.WakeAt is { } at)
                queue.WakeAt(host, at);
        }
    }

    /// <summary>Makes or registers the account if a name waits for it. Returns the time at which that can be tried.</summary>
    private DateTimeOffset? Register(ClusterState state, ref AcmeAccount? account, DateTimeOffset now, CancellationToken stop)
    {
        var mayRegister = registration is null && !state.IsPaused;
        if (!mayRegister || AccountPlan.IsReady(state) || !IsAccountAwaited(state, now))
            return null;
        var config = state.Swarm!.Spec.Acme!;
        if (account is null)
            account = new() { Directory = config.Directory, Key = EcKeys.Generate() };
        else if (RetryPlan.RetryAt(state, account.Failure, null, now) is var retryAt && retryAt > now)
            return retryAt;
        else
            wakeup.SetAfter(registration = runner.RegisterAsync(state, account, stop));
        return null;
    }

    /// <summary>Forgets the names at the head of a queue that no longer want its step, so that removed routes cause no request.</summary>
    private bool IsAccountAwaited(ClusterState state, DateTimeOffset now)
    {
        foreach (var step in Enum.GetValues<CertificateStep>().Where(NeedsAccount))
        {
            for (var waiting = queue.Waiting(step); waiting.Peek() is { } host; waiting.Take())
            {
                if (CertificatePlan.Plan(state, host, ScheduleOf(host), now).Step == step)
                    return true;
                queue.Replan(host);
            }
        }

        return false;
    }

    /// <summary>Starts the steps whose turn has come. Returns the time at which another one's comes, if no event will say so.</summary>
    private DateTimeOffset? Start(
        ClusterState state, OrderedDictionary<string, SiteCertificate> edits, DateTimeOffset now, CancellationToken stop)
    {
        DateTimeOffset? wakeAt = null;
        foreach (var step in state.IsPaused ? [CertificateStep.Sign] : Enum.GetValues<CertificateStep>())
        {
            // Open orders come first, so that the authority never holds many of them.
            var waiting = queue.Waiting(step);
            if (waiting.Count == 0 || (NeedsAccount(step) && !AccountPlan.IsReady(state))
                || (step is CertificateStep.Begin or CertificateStep.BeginRenewal && queue.Waiting(CertificateStep.Advance).Count > 0))
                continue;
            if (step == CertificateStep.Begin
                && RateBudget.NewOrders.AvailableAt(AccountPlan.Find(state)!.BudgetFullAt, now) is var availableAt && availableAt > now)
            {
                wakeAt = Decision.Earlier(wakeAt, availableAt);
                continue;
            }

            var free = MaxRunning(step) - running.Values.Count(other => other.Step == step);
            for (var plans = 0; free > 0 && plans < MaxPlansPerTurn && waiting.Take() is { } host; plans++)
            {
                if (!running.ContainsKey(host) && !edits.ContainsKey(host) && TryStart(state, host, step, now, stop))
                    free--;
            }

            if (free > 0 && waiting.Count > 0)
                wakeAt = now;
        }

        return wakeAt;
    }

    private bool TryStart(ClusterState state, string host, CertificateStep step, DateTimeOffset now, CancellationToken stop)
    {
        if (CertificatePlan.Plan(state, host, ScheduleOf(host), now).Step != step)
        {
            queue.Replan(host);
            return false;
        }

        var record = state.SiteCertificates.GetValueOrDefault(host) ?? new() { Host = host };
        running[host] = new(step, record, state.Index, runner.RunAsync(step, state, new(record, ScheduleOf(host)), stop));
        wakeup.SetAfter(running[host].Result);
        return true;
    }

    private HostSchedule ScheduleOf(string host) => schedules.GetValueOrDefault(host, HostSchedule.None);

    /// <param name="Index">The index of the state at its start.</param>
    private sealed record RunningStep(CertificateStep Step, SiteCertificate Before, ulong Index, Task<HostProgress> Result);
}
