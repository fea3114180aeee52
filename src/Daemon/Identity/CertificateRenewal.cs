using System.Security.Cryptography;
using Microsoft.Extensions.Logging;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Rpc;
using Orchestrator.Shared.Security;

namespace Orchestrator.Daemon.Identity;

/// <summary>
/// Keeps a member's certificate valid: renews it before it expires and when the cluster has a new root, and confirms to a manager which one
/// is in use. Open connections are not affected; new ones use the new certificate.
/// </summary>
/// <param name="box">The credentials that handshakes use.</param>
/// <param name="file">The credentials for a restart. Written before the box.</param>
/// <param name="managers">The CA of any manager, called with the credentials in the box.</param>
internal sealed class CertificateRenewal(CredentialHolder box, NodeCredentialsFile file, ICertificates managers, LoopServices services)
{
    /// <summary>A timer does not notice that the clock was set.</summary>
    private static readonly TimeSpan MaxDelay = TimeSpan.FromDays(1);

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(15);

    /// <summary>Fewer attempts may fail during an election.</summary>
    private const int FailuresUntilProblem = 3;

    private readonly TimeProvider time = services.Time;
    private readonly Func<double> spread = services.Jitter;
    private readonly ILogger log = services.Log;
    private readonly Backoff retryBackoff = new() { First = TimeSpan.FromSeconds(1), Max = TimeSpan.FromMinutes(5) };
    private readonly Wakeup wakeup = new();
    private readonly AsyncLock renewalLock = new();
    private volatile string? roots;
    private volatile string? problem;

    /// <summary>The error of a due renewal that keeps failing; null while no renewal fails.</summary>
    internal string? Problem => problem;

    /// <summary>The message of <see cref="ConditionTypes.CertificateTimeInvalid"/>; null while the certificate is valid.</summary>
    internal string? TimeProblem => ExpiredCertificate.DescribeClock(box.Current, time.GetUtcNow());

    /// <summary>The explanation and the remedy if the certificate in use has expired; else null.</summary>
    internal string? Expired => ExpiredCertificate.Describe(Role, box.Current.Validity.Ends, time.GetUtcNow());

    /// <summary>The role in the certificate that is in use.</summary>
    internal NodeRole Role => box.Current.Role;

    /// <summary>Takes the root certificates that a manager sent: PEM, the issuing root first.</summary>
    internal void SetRoots(string rootsPem)
    {
        roots = rootsPem;
        wakeup.Set();
    }

    internal async Task RunAsync(CancellationToken stop)
    {
        var share = spread();
        NodeCredentials? planned = null, confirmed = null;
        var failures = 0;
        while (true)
        {
            var own = box.Current;
            if (!ReferenceEquals(own, planned))
                (planned, share) = (own, spread());
            var plan = RenewalPlan.Create(own, roots, share, time.GetUtcNow());
            if (plan.Action == RenewalAction.Wait)
                problem = null;
            try
            {
                if (plan.Action == RenewalAction.Renew)
                    await RenewAsync(stop);
                else if (plan.Action == RenewalAction.TakeRoots)
                    await TrustAsync(roots!, stop);
                else if (!ReferenceEquals(own, confirmed))
                    await managers.ConfirmAsync(new() { RootsPem = own.RootsPem }, own.Self, stop);
                if (plan.Action == RenewalAction.Wait)
                {
                    confirmed = own;
                    await WaitAsync(plan.At - time.GetUtcNow(), stop);
                }

                failures = 0;
            }
            catch (Exception failure) when (failure is RpcException or CryptographicException)
            {
                var delay = retryBackoff.Delay(++failures, spread());
                var reason = (failure as RpcException)?.Detail ?? failure.Message;
                log.RenewalFailed(Expired?.TrimEnd('.') ?? reason, delay.TotalSeconds, own.Validity.Ends);
                if (plan.Action != RenewalAction.Wait && failures >= FailuresUntilProblem)
                    problem = $"this node's certificate expires at {own.Validity.Ends:u} and cannot be renewed: {reason}";
                await WaitAsync(delay, stop);
            }
        }
    }

    /// <summary>Gets a new certificate now. It has the role that the cluster's state gives this node.</summary>
    /// <exception cref="RpcException">No manager issued one.</exception>
    internal async Task RenewAsync(CancellationToken stop)
    {
        using var heldLock = await renewalLock.AcquireAsync(stop);
        using var request = SigningRequest.Create();
        var reply = await AskAsync(request, stop);
        Use(ClusterJoin.Take(reply, request, time.GetUtcNow()));
        log.Renewed(box.Current.Role, box.Current.Validity.Ends);
    }

    /// <summary>
    /// Limits the time, because a manager that accepts the call but never answers would block this node's change of role. The caller tries
    /// again.
    /// </summary>
    private async Task<IssueReply> AskAsync(SigningRequest request, CancellationToken stop)
    {
        using var deadline = new Deadline(Timeout, time, stop);
        try
        {
            return await managers.RenewAsync(new() { Csr = request.Der }, box.Current.Self, deadline.Token);
        }
        catch (OperationCanceledException) when (!stop.IsCancellationRequested)
        {
            throw new RpcException(RpcStatus.DeadlineExceeded, $"no manager answered within {Timeout.TotalSeconds:0} seconds");
        }
    }

    private async Task TrustAsync(string rootsPem, CancellationToken stop)
    {
        using var heldLock = await renewalLock.AcquireAsync(stop);
        Use(box.Current.Trusting(rootsPem, time.GetUtcNow()));
    }

    /// <summary>Writes the file first, so that after a crash the node still has every certificate that it has shown to others.</summary>
    private void Use(NodeCredentials next)
    {
        file.Write(next);
        box.Replace(next);
        wakeup.Set();
    }

    private Task WaitAsync(TimeSpan delay, CancellationToken stop) => wakeup.WaitAsync(delay < MaxDelay ? delay : MaxDelay, time, stop);
}
