using Orchestrator.Manager.Routes.Acme.Protocol;
using Orchestrator.Manager.Routes.State.Certificates;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Hosting;

namespace Orchestrator.Manager.Routes.Acme;

/// <summary>Advances one order by one step. The authority's view of the order says what is next, so any leader can go on.</summary>
/// <param name="state">The state that the step was planned for. It has an account, and an order for the host.</param>
/// <param name="publish">Returns when the authority can see the challenge's response.</param>
internal sealed class OrderSteps(
    AcmeClient client, ClusterState state, HostProgress start, Func<OpenChallenge, CancellationToken, Task> publish, TimeProvider time)
{
    /// <summary>About ten minutes.</summary>
    private const int MaxPolls = 45;

    /// <summary>Let's Encrypt reads from replicas, which may not have a new order or certificate yet.</summary>
    private const int MaxPollsNotFound = 3;

    /// <summary>An order for one name has one.</summary>
    private const int MaxAuthorizations = 4;

    private static readonly Backoff PollBackoff = new() { First = TimeSpan.FromMilliseconds(250), Max = TimeSpan.FromSeconds(15) };
    private static readonly TimeSpan MaxRetryAfter = TimeSpan.FromHours(1);

    private SiteCertificate Record => start.Record;

    private OpenOrder Order => Record.Order!;

    private AcmeAccount Account => state.AcmeAccounts[Order.Directory];

    private AccountKey Key => new(Account.Key, Account.Url);

    /// <exception cref="AcmeException">The step has failed.</exception>
    internal async Task<HostProgress> AdvanceAsync(CancellationToken stop)
    {
        if (Order.Url is null)
            return await PlaceAsync(stop);
        try
        {
            var order = await client.GetOrderAsync(Key, Order.Url, stop);
            if (order is { Status: "ready", Finalize: { } finalize })
                order = await client.FinalizeAsync(Key, finalize, SigningRequest(), stop);
            return order switch
            {
                { Status: "pending" or "invalid" } => await AuthorizeAsync(order, stop),
                { Status: "valid", Certificate: { } url } => Accept(await client.DownloadAsync(Key, url, stop)),
                _ => Poll(order.RetryAfter) ?? throw new AcmeException(AcmeFault.Local, $"the authority's order is still {order.Status}"),
            };
        }
        catch (AcmeException early)
            when ((early.Status == 404 || early.ProblemType == "orderNotReady") && start.Schedule.Polls < MaxPollsNotFound)
        {
            return Poll(null)!; // orderNotReady: the former leader has just finalized it
        }
    }

    private async Task<HostProgress> PlaceAsync(CancellationToken stop)
    {
        var found = start.Schedule.UnsentKey == Order.Key ? null : await client.FindOrderAsync(Key, Account.Url!, Record.Host, stop);
        var replaces = Record.Issued is { } former && former.Issuer == Order.Directory ? former.RenewalId : null;
        var url = found ?? await client.PlaceOrderAsync(Key, Record.Host, replaces, stop);
        return new(Record with { Order = Order with { Url = url } }, HostSchedule.None);
    }

    private async Task<HostProgress> AuthorizeAsync(AcmeOrder order, CancellationToken stop)
    {
        foreach (var url in order.Authorizations.Take(MaxAuthorizations))
        {
            var authorization = await client.GetAuthorizationAsync(Key, url, stop);
            if (authorization.Status == "pending" && order.Status == "pending")
                return await RespondAsync(authorization, stop);
            if (authorization.Status is not ("pending" or "valid"))
                throw NotValidated(authorization, $"the authorization is {authorization.Status}");
        }

        var reason = order.Error?.ToString() ?? order.Status;
        return (order.Status == "pending" ? Poll(order.RetryAfter) : null)
            ?? throw new AcmeException(AcmeFault.Refused, $"the authority has not completed the order: {reason}");
    }

    /// <summary>The challenge is stored first, which takes its token to the proxies, or lets any leader remove its record.</summary>
    private async Task<HostProgress> RespondAsync(AcmeAuthorization authorization, CancellationToken stop)
    {
        var hook = CertificateNeed.Find(state, Record.Host)?.FindHook(state);
        var type = hook is null ? "http-01" : "dns-01";
        if (authorization.Challenges.FirstOrDefault(c => c.Type == type) is not { Url: { } url, Token: { } token } offered)
            throw new AcmeException(AcmeFault.Refused, $"the authority offers no valid {type} challenge");
        AcmeTransport.Check(url);
        var challenge = new OpenChallenge(url, token, hook is null ? Key.Authorize(token) : Key.DnsValue(token), hook);
        if (challenge != Record.Challenge)
            return start with { Record = Record with { Challenge = challenge } };

        // Let's Encrypt shows a challenge as pending while it validates it.
        var isUnasked = offered.Status == "pending" && start.Schedule.Validating != url;
        if (isUnasked)
        {
            await publish(challenge, stop);
            await client.ValidateAsync(Key, url, stop);
        }

        var next = Poll(isUnasked ? null : authorization.RetryAfter) ?? throw NotValidated(authorization, "the validation does not end");
        return next with { Schedule = next.Schedule with { Validating = url } };
    }

    private AcmeException NotValidated(AcmeAuthorization authorization, string otherwise) => new(
        AcmeFault.Refused,
        $"the authority could not validate {Record.Host}: "
        + (authorization.Challenges.FirstOrDefault(challenge => challenge.Error is not null)?.Error?.ToString() ?? otherwise));

    /// <summary>Returns null if the order was polled often enough.</summary>
    private HostProgress? Poll(TimeSpan? retryAfter)
    {
        var polls = start.Schedule.Polls + 1;
        var delay = Math.Max(PollBackoff.Delay(polls, 0).Ticks, Math.Min(retryAfter?.Ticks ?? 0, MaxRetryAfter.Ticks));
        var next = start.Schedule with { Polls = polls, PollAt = time.GetUtcNow().AddTicks(delay) };
        return polls > MaxPolls ? null : start with { Schedule = next };
    }

    private byte[] SigningRequest()
    {
        using var key = EcKeys.Load(Order.Key);
        return EcKeys.Request(Record.Host, key).CreateSigningRequest();
    }

    /// <summary>A certificate that cannot be served must not replace one that can.</summary>
    private HostProgress Accept(string pem)
    {
        var now = time.GetUtcNow();
        CertificateChain chain;
        try
        {
            chain = CertificateChain.Parse(pem, Order.Key);
        }
        catch (InvalidDataException wrong)
        {
            throw Unusable(wrong.Message);
        }

        if (!chain.Covers(Record.Host))
            throw Unusable("it is for another name");
        if (chain.NotAfter <= now)
            throw Unusable($"it has expired at {chain.NotAfter:u} by the clock of the leading manager");
        var issued = RenewalTimePlan.Default(new()
        {
            Chain = chain.Chain, Key = chain.Key, Issuer = Order.Directory, ObtainedAt = now, NotAfter = chain.NotAfter,
            RenewalId = chain.RenewalId,
        });
        var fullAt = RateBudget.Duplicates(issued.Lifetime).Spend(Record.Issued?.Issuer == issued.Issuer ? Record.BudgetFullAt : null, now);
        return new(
            Record with { Issued = issued, Order = null, Failure = null, Addresses = null, BudgetFullAt = fullAt }, HostSchedule.None);

        static AcmeException Unusable(string reason) => new(AcmeFault.Refused, $"the authority's certificate cannot be used: {reason}");
    }
}
