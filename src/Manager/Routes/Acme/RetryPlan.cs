using Orchestrator.Manager.Routes.Acme.Protocol;
using Orchestrator.Manager.Routes.State;
using Orchestrator.Manager.Routes.State.Certificates;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Hosting;

namespace Orchestrator.Manager.Routes.Acme;

/// <summary>Records a failure, and decides when a name or an account is tried again.</summary>
/// <remarks>
/// Let's Encrypt allows 5 failed validations of a name in an hour, and pauses a name after 1,152 in a row, of which it forgives one a day.
/// Refused orders follow each other after 1, 4, 16 and 64 minutes, and finally once a day. If the cause may be gone, they follow after
/// 1, 3, 9 and 27 minutes and then hourly, for the first <see cref="MaxEarlyRetries"/>.
/// </remarks>
internal static class RetryPlan
{
    internal const int MaxEarlyRetries = 200;

    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);
    private static readonly TimeSpan Day = TimeSpan.FromDays(1);

    /// <summary>The longest period of Let's Encrypt's limits.</summary>
    private static readonly TimeSpan MaxRetryAfter = TimeSpan.FromDays(7);

    private static readonly Backoff Refused = new() { First = Minute, Factor = 4, Max = Day };
    private static readonly Backoff Early = new() { First = Minute, Factor = 3, Max = Hour };
    private static readonly Backoff Interrupted = new() { First = TimeSpan.FromSeconds(2), Max = Hour };
    private static readonly TimeSpan MaxOutagePause = TimeSpan.FromMinutes(10);

    /// <summary>An order is kept unless the authority has ended it, or has certainly not created it.</summary>
    /// <param name="directory">Empty for the private CA.</param>
    internal static SiteCertificate Fail(SiteCertificate record, AcmeException error, string directory, ulong index, DateTimeOffset now)
    {
        var failure = Count(record.Failure, error, directory, index, now);
        var delay = failure.Interruptions > 0 ? Interrupted.Delay(failure.Interruptions, 0) : Refused.Delay(failure.Refusals, 0);

        // A certificate that still lasts gets several attempts before its end.
        if (record.Issued?.NotAfter - now is { Ticks: > 0 } left)
            delay = Min(delay, Max(Hour, left / 8));
        delay *= 1 + (RenewalTimePlan.Spread(record.Host) / 10);
        var early = failure.Interruptions > 0 ? Interrupted.First
            : failure.Refusals > MaxEarlyRetries ? delay
            : Early.Delay(failure.Refusals, 0);
        var isLost = error.Fault == AcmeFault.Refused || (error.Fault == AcmeFault.RateLimited && record.Order?.Url is null);
        return record with { Order = isLost ? null : record.Order, Failure = Schedule(failure, error, delay, early) };
    }

    /// <summary>After a failed registration, or a step that has found the authority away.</summary>
    internal static AcmeAccount Fail(AcmeAccount account, AcmeException error, ulong index, DateTimeOffset now)
    {
        var failure = Count(account.Failure, error, account.Directory, index, now);
        var delay = failure.Interruptions > 0
            ? Min(Interrupted.Delay(failure.Interruptions, 0), MaxOutagePause)
            : Min(Refused.Delay(failure.Refusals, 0), Hour);
        return account with { Failure = Schedule(failure, error, delay, TimeSpan.Zero) };
    }

    /// <summary>The time of the next attempt: early if the settings, the name's addresses or one of its services have changed.</summary>
    /// <param name="host">Null for an account.</param>
    internal static DateTimeOffset RetryAt(ClusterState state, AttemptFailure? failure, string? host, DateTimeOffset now)
    {
        // A failure in the future was dated by a wrong clock.
        if (failure is null || failure.At > now + Day)
            return DateTimeOffset.MinValue;
        var services = host is null ? [] : state.RouteIndex.ByHost.GetValueOrDefault(host)?.Keys ?? [];
        return failure.HasNewAddresses || ProxySecrets.FindAcmeVersion(state) > failure.Index
            || services.Any(id => state.Services.GetValueOrDefault(id)?.SpecVersion.Index > failure.Index)
            ? failure.EarlyRetryAt
            : failure.RetryAt;
    }

    private static AttemptFailure Count(AttemptFailure? before, AcmeException error, string directory, ulong index, DateTimeOffset now)
    {
        var isRefusal = error is { Fault: AcmeFault.Refused, IsAccountUnknown: false }
            or { Fault: AcmeFault.RateLimited, RetryAfter: null };
        return new()
        {
            Message = error.Message,
            Directory = directory,
            At = now,
            Index = index,
            Refusals = (before?.Refusals ?? 0) + (isRefusal ? 1 : 0),
            Interruptions = isRefusal ? 0 : (before?.Interruptions ?? 0) + 1,
        };
    }

    private static AttemptFailure Schedule(AttemptFailure failure, AcmeException error, TimeSpan delay, TimeSpan early)
    {
        var asked = Min(error.RetryAfter ?? TimeSpan.Zero, error.Fault == AcmeFault.RateLimited ? MaxRetryAfter : Day);
        return failure with { RetryAt = failure.At + Max(delay, asked), EarlyRetryAt = failure.At + Max(Min(early, delay), asked) };
    }

    private static TimeSpan Min(TimeSpan a, TimeSpan b) => a < b ? a : b;

    private static TimeSpan Max(TimeSpan a, TimeSpan b) => a > b ? a : b;
}
