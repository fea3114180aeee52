using System.Diagnostics;
using System.Net.Sockets;
using Microsoft.Extensions.Logging;
using Orchestrator.Manager.Routes.Acme.Protocol;
using Orchestrator.Manager.Routes.State;
using Orchestrator.Manager.Routes.State.Certificates;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Routes.Acme;

/// <summary>A host name's record and schedule, before or after a step.</summary>
internal sealed record HostProgress(SiteCertificate Record, HostSchedule Schedule)
{
    /// <summary>The step has failed, and the record is as it was.</summary>
    internal AcmeException? Failure { get; init; }
}

/// <summary>Waits until the proxies serve the present state, and returns the nodes that have not confirmed it in time.</summary>
internal delegate Task<IReadOnlyList<NodeId>> ConfirmProxies(CancellationToken stop);

/// <summary>Runs the steps that the plan has chosen, for one setting of the authority. It writes nothing to the state.</summary>
/// <param name="config">Null: no authority is named, and there is no client that could reach one.</param>
internal sealed class StepRunner(AcmeConfig? config, AcmeServices services, ConfirmProxies confirm, TimeProvider time, ILogger log)
    : IDisposable
{
    /// <summary>About ten minutes.</summary>
    private const int MaxWaitsForProxy = 8;

    private static readonly TimeSpan ResolveTimeout = TimeSpan.FromSeconds(5);

    /// <summary>The interval after an error, or without a Retry-After (RFC 9773, section 4.3.3).</summary>
    private static readonly TimeSpan RenewalCheckInterval = TimeSpan.FromHours(6);

    private AcmeTransport? transport;
    private AcmeClient? client;

    /// <summary>The loop starts every step, and each reads this before its first await, so no lock is needed.</summary>
    private AcmeClient Client => client ??= new(config!.Directory, transport = new(services.Connect(config.TrustedRoots), time));

    /// <summary>Returns the account's URL, or the failure.</summary>
    internal async Task<(string? Url, AcmeException? Failure)> RegisterAsync(
        ClusterState state, AcmeAccount account, CancellationToken stop)
    {
        try
        {
            var binding = config!.EabKeyId is { } id ? new AccountBinding(id, AcmeLogins.ReadBindingKey(state.SecretData(config.EabKey)))
                : null;
            return (await Client.RegisterAsync(account.Key, AccountPlan.Email(config), stop, binding), null);
        }
        catch (Exception failure) when (!stop.IsCancellationRequested && !LoopWork.EndsProcess(failure))
        {
            return (null, Explain(failure, account.Directory));
        }
    }

    /// <summary>Throws only when it is cancelled. A failure of a mere check or of a clean-up does not count against the name.</summary>
    internal async Task<HostProgress> RunAsync(CertificateStep step, ClusterState state, HostProgress start, CancellationToken stop)
    {
        var (record, schedule) = start;
        try
        {
            return step switch
            {
                CertificateStep.Sign => new(
                    record with { Issued = PrivateCaIssuer.Issue(state.PrivateCa!, record.Host, time.GetUtcNow()), Failure = null },
                    HostSchedule.None),
                CertificateStep.Begin or CertificateStep.BeginRenewal => await BeginAsync(state, record, stop),
                CertificateStep.Advance or CertificateStep.AdvanceWithHook =>
                    await new OrderSteps(Client, state, start, (open, token) => PublishAsync(state, record, open, token), time)
                        .AdvanceAsync(stop),
                CertificateStep.CleanUp => await CleanUpAsync(state, record, stop),
                CertificateStep.CheckRenewal => await CheckRenewalAsync(record, stop),
                CertificateStep.CheckAddresses => await CheckAddressesAsync(state, record, stop),
                _ => throw new UnreachableException(),
            };
        }
        catch (Exception thrown) when (!stop.IsCancellationRequested && !LoopWork.EndsProcess(thrown))
        {
            var (failure, now) = (Explain(thrown, record.Host), time.GetUtcNow());
            switch (step)
            {
                case CertificateStep.CleanUp:
                    log.RecordLeft(record.Host, failure.Message);
                    return start with { Record = record with { Challenge = null } };
                case CertificateStep.CheckRenewal:
                    log.NoRenewalWindow(record.Host, failure.Message);
                    return start with { Schedule = schedule with { RenewalCheckAt = now + RenewalCheckInterval } };
                case CertificateStep.CheckAddresses:
                    return start with { Schedule = schedule with { AddressesCheckedAt = now } };
                default:
                    return new(record, HostSchedule.None) { Failure = failure };
            }
        }
    }

    public void Dispose() => transport?.Dispose();

    private AcmeException Explain(Exception failure, string subject)
    {
        if (failure is AcmeException known)
            return known;
        log.StepThrew(failure, subject);
        return new(AcmeFault.Local, $"{failure.Message} (the log of the leading manager has more)", failure);
    }

    private async Task<HostProgress> BeginAsync(ClusterState state, SiteCertificate record, CancellationToken stop)
    {
        var addresses = CertificateNeed.Find(state, record.Host)?.UsesDns == true ? null : await ResolveAsync(state, record.Host, stop);
        var order = new OpenOrder { Directory = config!.Directory, Key = EcKeys.Generate() };
        return new(record with { Order = order, Addresses = addresses }, new() { UnsentKey = order.Key });
    }

    /// <summary>A node that is down is not waited for, and one broken proxy does not let the certificates of all others expire.</summary>
    private async Task PublishAsync(ClusterState state, SiteCertificate record, OpenChallenge challenge, CancellationToken stop)
    {
        if (challenge.Hook is { } hook)
        {
            await services.RunHook(Complete(DnsHookCall.Present(hook, record.Host, challenge.Response), state, record), stop);
            return;
        }

        var late = (await confirm(stop)).ToHashSet();
        var isLate = state.Nodes.Values.Where(node => ProxyNodes.Includes(state, node) && node.Status.State != NodeState.Down)
            .ToLookup(node => late.Contains(node.Id), node => node.Description?.Hostname ?? node.Id.Value);
        var names = string.Join(", ", isLate[true].Order(StringComparer.Ordinal));
        if (isLate.Count == 0)
            throw new AcmeException(AcmeFault.Local, "no node that is up runs a proxy, which has to respond to the authority");
        if (!isLate.Contains(true))
            return;
        if (!isLate.Contains(false) || (record.Failure?.Interruptions ?? 0) < MaxWaitsForProxy)
            throw new AcmeException(AcmeFault.Local, $"the proxy on {names} has not confirmed the authority's challenge");
        log.ProxySkipped(record.Host, names);
    }

    private DnsHookCall Complete(DnsHookCall call, ClusterState state, SiteCertificate record) =>
        call with { Login = state.SecretData(config?.DnsEnv), Image = config?.DnsImage, IsRenewal = record.Issued is not null };

    private async Task<HostProgress> CleanUpAsync(ClusterState state, SiteCertificate record, CancellationToken stop)
    {
        var call = DnsHookCall.CleanUp(record.Challenge!.Hook!, record.Host, record.Challenge.Response);
        await services.RunHook(Complete(call, state, record), stop);
        return new(record with { Challenge = null }, HostSchedule.None);
    }

    private async Task<HostProgress> CheckRenewalAsync(SiteCertificate record, CancellationToken stop)
    {
        var window = await Client.GetRenewalWindowAsync(record.Issued!.RenewalId!, stop);
        var interval = Math.Clamp((window?.RetryAfter ?? RenewalCheckInterval).Ticks, TimeSpan.TicksPerMinute, TimeSpan.TicksPerDay);
        return new(
            window is null ? record : record with { Issued = RenewalTimePlan.Suggested(record.Issued, window) },
            new() { RenewalCheckAt = time.GetUtcNow().AddTicks(interval) });
    }

    private async Task<HostProgress> CheckAddressesAsync(ClusterState state, SiteCertificate record, CancellationToken stop)
    {
        var found = await ResolveAsync(state, record.Host, stop);
        var isNew = found.Addresses.Length > 0 && found != record.Addresses;
        return new(
            isNew ? record with { Addresses = found, Failure = record.Failure! with { HasNewAddresses = true } } : record,
            new() { AddressesCheckedAt = time.GetUtcNow() });
    }

    private async Task<AddressFinding> ResolveAsync(ClusterState state, string host, CancellationToken stop)
    {
        using var deadline = new Deadline(ResolveTimeout, time, stop);
        try
        {
            // The system's resolver cannot be interrupted.
            return HostAddressPlan.Judge(state, host, await services.Resolve(host, deadline.Token).WaitAsync(deadline.Token));
        }
        catch (Exception failure) when (failure is SocketException or OperationCanceledException && !stop.IsCancellationRequested)
        {
            return new("", $"the leading manager cannot resolve {host}: {(failure is SocketException ? failure.Message : "no response")}");
        }
    }
}
