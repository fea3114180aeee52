using Orchestrator.Manager.Routes.DnsRecords;
using Orchestrator.Manager.Routes.State.Certificates;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Manager.Routes.Acme;

/// <summary>Decides the next thing to do for one host name. It reads only that name's routes, record and secrets.</summary>
internal static class CertificatePlan
{
    /// <summary>The record of a name without routes is kept this long, so that a redeploy needs no order and resets no back-off.</summary>
    internal static readonly TimeSpan Retention = TimeSpan.FromDays(30);

    /// <summary>A new leader spreads its requests for renewal information over this time.</summary>
    private static readonly TimeSpan RenewalCheckSpread = TimeSpan.FromHours(1);

    internal static CertificateDecision Plan(ClusterState state, string host, HostSchedule schedule, DateTimeOffset now)
    {
        var record = state.SiteCertificates.GetValueOrDefault(host) ?? new() { Host = host };
        var need = CertificateNeed.Find(state, host);
        var served = need?.Own(state);
        var canOrder = need is { Source: CertificateSource.Acme, Wildcard: null } && need.FindBlocker(state) is null;
        var hook = need?.FindHook(state);

        var tidied = Retain(DropObsolete(state, record), need, now) with
        {
            Alert = served is not null && now >= served.WarnAt ? new(served.NotAfter, now >= served.NotAfter) : null,
        };
        var isChallengeOver = record.Challenge is { } open && (!canOrder || tidied.Order is null || open.Hook != hook);
        if (isChallengeOver && record.Challenge!.Hook is null)
            tidied = tidied with { Challenge = null };
        if (tidied != record)
            return new() { Edit = tidied };

        var decision = isChallengeOver ? new() { Step = CertificateStep.CleanUp }
            : canOrder ? PlanAcme(state, record, schedule, need!.UsesDns, now)
            : need?.Source == CertificateSource.Private ? Due(CertificateStep.Sign, NextOrder(state, record, now), now)
            : new CertificateDecision { WakeAt = record.UnusedSince + Retention };
        var alertAt = now < served?.WarnAt ? served?.WarnAt : now < served?.NotAfter ? served?.NotAfter : null;
        return decision with { WakeAt = Decision.Earlier(decision.WakeAt, alertAt) };
    }

    /// <summary>The time at which the name's next certificate is ordered or signed, if the account is ready. It may be past.</summary>
    internal static DateTimeOffset NextOrder(ClusterState state, SiteCertificate record, DateTimeOffset now)
    {
        var retryAt = RetryPlan.RetryAt(state, record.Failure, record.Host, now);
        var issuer = HostNames.UsesPrivateCa(record.Host) ? state.PrivateCa?.Id : state.Swarm?.Spec.Acme?.Directory;
        return record is { Order: null, Issued: { } issued } && issued.Issuer == issuer
            ? Decision.Later(
                retryAt, Decision.Later(issued.RenewAt, RateBudget.Duplicates(issued.Lifetime).AvailableAt(record.BudgetFullAt, now)))
            : retryAt;
    }

    /// <summary>A failed validation counts against the name's rate limit, and the authority's resolver caches the missing record.</summary>
    internal static bool AwaitsAddress(ClusterState state, SiteCertificate record, bool usesDns) =>
        !usesDns && record is { Issued: null, Order: null } && AddressRecordPlan.IsAwaited(state, record.Host);

    /// <summary>The certificate of a former authority stays in use until the next one has issued its own.</summary>
    private static SiteCertificate DropObsolete(ClusterState state, SiteCertificate record)
    {
        var directory = HostNames.UsesPrivateCa(record.Host) ? "" : state.Swarm?.Spec.Acme?.Directory;
        return record with
        {
            Order = record.Order?.Directory == directory ? record.Order : null,
            Failure = record.Failure?.Directory == directory ? record.Failure : null,
        };
    }

    /// <summary>A certificate of the private CA costs nothing, so it is not kept.</summary>
    private static SiteCertificate Retain(SiteCertificate record, CertificateNeed? need, DateTimeOffset now)
    {
        if (need is { Source: not CertificateSource.Secret, Wildcard: null })
            return record with { UnusedSince = null };
        var isWorthless = record is { Issued: null, Order: null, Failure: null } || HostNames.UsesPrivateCa(record.Host);
        return isWorthless || record.UnusedSince + Retention <= now
            ? new() { Host = record.Host, Revision = record.Revision, Challenge = record.Challenge }
            : record with { UnusedSince = record.UnusedSince ?? now };
    }

    private static CertificateDecision PlanAcme(
        ClusterState state, SiteCertificate record, HostSchedule schedule, bool usesDns, DateTimeOffset now)
    {
        var orderAt = NextOrder(state, record, now);
        if (record.Order is not null)
        {
            var advance = usesDns ? CertificateStep.AdvanceWithHook : CertificateStep.Advance;
            return Due(advance, Decision.Later(orderAt, schedule.PollAt), now);
        }

        if (AwaitsAddress(state, record, usesDns))
            return new();
        var current = record.Issued?.Issuer == state.Swarm!.Spec.Acme!.Directory ? record.Issued : null;
        var order = Due(current is null ? CertificateStep.Begin : CertificateStep.BeginRenewal, orderAt, now);
        if (order.Step is not null)
            return order;

        var check = new CertificateDecision();
        if (!usesDns && record.Failure is { Refusals: > 0 and <= RetryPlan.MaxEarlyRetries, HasNewAddresses: false } failure)
        {
            var interval = TimeSpan.FromMinutes(Math.Min(failure.Refusals, 5));
            check = Due(CertificateStep.CheckAddresses, Decision.Later(schedule.AddressesCheckedAt, failure.At) + interval, now);
        }
        else if (current is { RenewalId: not null } && now < current.RenewAt)
        {
            var first = current.IsRenewalSuggested ? state.LeadsSince + (RenewalCheckSpread * RenewalTimePlan.Spread(record.Host)) : now;
            check = Due(CertificateStep.CheckRenewal, schedule.RenewalCheckAt ?? first, now);
        }

        return check with { WakeAt = Decision.Earlier(check.WakeAt, order.WakeAt) };
    }

    private static CertificateDecision Due(CertificateStep step, DateTimeOffset at, DateTimeOffset now) =>
        at <= now ? new() { Step = step } : new() { WakeAt = at };
}
