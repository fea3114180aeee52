using System.Net;
using Microsoft.Extensions.Logging.Abstractions;
using Orchestrator.Manager.Api;
using Orchestrator.Manager.Leadership;
using Orchestrator.Manager.Routes.Acme;
using Orchestrator.Manager.Routes.Acme.Protocol;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Tests.Simulation.Control;
using Orchestrator.Tests.Simulation.Liveness;

namespace Orchestrator.Tests.Simulation.Acme;

/// <summary>Two managers with the loop of certificates, two authorities, a proxy and a DNS zone, all in virtual time.</summary>
internal sealed class AcmeLab
{
    internal const string Shop = "shop.example";
    internal const string Wildcard = "*.shop.example";

    private readonly World world = new();
    private readonly SharedLog log;
    private readonly List<SharedLog.Replica> managers = [];
    private readonly CertificateTable proxy = new();
    private int services;

    internal AcmeLab()
    {
        log = new(world.Time, new(1));
        (Authority, Other) = (new("ca.example", world.Time) { Fetch = Fetch }, new("other-ca.example", world.Time) { Fetch = Fetch });
        Boot(1);
        Boot(2);
        log.Elect(managers[0]);
        Do(new InitSwarm(new() { Id = "swarm" }, Sites.Node(1)) { At = Now });
        Do(new JoinNode(Sites.Node(2)) { At = Now });
        world.Post(_ => _ = ClusterEvents.RunAsync(managers[1].Cluster, _ => true, new(), Events.Add, CancellationToken.None), null);
    }

    internal FakeAuthority Authority { get; }
    internal FakeAuthority Other { get; }
    internal RecordingLogger<AcmeLab> Log { get; } = new();

    /// <summary>The events of the manager that does not lead at first.</summary>
    internal List<EventMessage> Events { get; } = [];

    /// <summary>The addresses of every name, at the managers' resolver.</summary>
    internal Func<string[]> Addresses { get; set; } = () => ["192.0.2.1"];

    /// <summary>Whether the authority's connections arrive at the proxy.</summary>
    internal bool IsReachable { get; set; } = true;

    /// <summary>The nodes whose proxies confirm nothing.</summary>
    internal List<NodeId> Silent { get; } = [];

    /// <summary>The TXT records by name.</summary>
    internal Dictionary<string, string> Zone { get; } = new(StringComparer.Ordinal);

    internal string? HookFailure { get; set; }

    internal ClusterState State => managers.First(manager => !manager.IsCut).Cluster.Current;

    internal DateTimeOffset Now => world.Time.GetUtcNow();

    internal AcmeConfig Config => new() { Directory = Authority.Directory, DnsHook = "zone" };

    /// <summary>The proxy's table, brought up to date. The authority sees only what the loop has had the proxy confirm.</summary>
    internal CertificateTable Proxy => proxy.Follow(State);

    internal IEnumerable<string> Actions => Events.Where(e => e.Type == "certificate").Select(e => e.Action);

    /// <summary>A cluster that has named the authority, and a service with routes for the hosts.</summary>
    internal static AcmeLab With(params IEnumerable<string> hosts)
    {
        var lab = new AcmeLab();
        lab.Configure(lab.Config);
        lab.Deploy(hosts);
        return lab;
    }

    internal void Do(Command command) =>
        Assert.Null(world.Run(() => log.Leader!.Cluster.ProposeAsync(command, CancellationToken.None), TimeSpan.FromMinutes(1)).Refusal);

    internal void Configure(AcmeConfig? acme) => Do(Sites.Configure(State, acme, Now));

    internal void Deploy(params IEnumerable<string> hosts) => Deploy(Sites.Routes(hosts));

    internal void Deploy(IEnumerable<HttpRoute> routes) =>
        Do(new CreateService(new($"service-{++services}"), Sites.Service($"web{services}", routes)) { At = Now });

    internal void RemoveAll()
    {
        foreach (var service in State.Services.Values.Where(service => !service.PendingDelete))
            Do(new RemoveService(service.Id) { At = Now });
    }

    internal CertificateOverview Overview(string host = Shop) => Sites.Overview(State, host, Now);

    internal string? Chain(string host = Shop) => State.SiteCertificates.GetValueOrDefault(host)?.Issued?.Chain;

    internal void RunFor(TimeSpan length) => world.RunUntil(() => false, length);

    internal void Until(Func<bool> done, TimeSpan max) =>
        Assert.True(world.RunUntil(done, max), $"it has not happened in {max}:\n{string.Join('\n', Log.Lines.TakeLast(10))}");

    /// <summary>Waits for another certificate than the present one, and for the end of its challenge.</summary>
    internal void UntilIssued(TimeSpan max, string host = Shop)
    {
        var former = Chain(host);
        Until(() => Chain(host) != former && State.SiteCertificates[host].Challenge is null, max);
    }

    /// <summary>The other manager leads. One that is cut off goes on for a second, and otherwise it stops at once.</summary>
    internal void ChangeLeader(bool isCut)
    {
        var (former, next) = (log.Leader!, managers.First(manager => manager != log.Leader));
        world.Post(_ => _ = ChangeAsync(), null);

        async Task ChangeAsync()
        {
            if (isCut)
                await log.CutAsync(former);
            log.Elect(next);
        }
    }

    private void Boot(int number)
    {
        var cluster = new Cluster((ulong)number);
        var seat = log.Join(new((ulong)number), cluster);
        cluster.ProposeThrough(seat);
        managers.Add(seat);
        var outside = new AcmeServices
        {
            Connect = _ => new Handler(this),
            Resolve = (_, _) => Task.FromResult(Array.ConvertAll(Addresses(), IPAddress.Parse)),
            RunHook = RunHookAsync,
        };
        var loop = new CertificateLoop(new(cluster, world.Time, Log), outside, ConfirmAsync);
        var loops = new LeaderLoops(seat, [("certificates", RunAsync)], world.Time, NullLogger.Instance);
        world.Post(_ => _ = loops.RunAsync(CancellationToken.None), null);

        // The leader would start a loop that throws again, and hide the fault.
        async Task RunAsync(CancellationToken stop)
        {
            try
            {
                await loop.RunAsync(stop);
            }
            catch (Exception fault) when (!stop.IsCancellationRequested)
            {
                world.Post(_ => Assert.Fail(fault.ToString()), null);
            }
        }
    }

    private async Task<IReadOnlyList<NodeId>> ConfirmAsync(CancellationToken stop)
    {
        await Task.Delay(TimeSpan.FromMilliseconds(200), world.Time, stop);
        Authority.OnWire();
        proxy.Follow(State);
        return Silent;
    }

    private async Task RunHookAsync(DnsHookCall call, CancellationToken stop)
    {
        await Task.Delay(TimeSpan.FromSeconds(5), world.Time, stop);
        Authority.OnWire();
        if (HookFailure is not null)
            throw new AcmeException(AcmeFault.Local, HookFailure);
        if (call.Action == "present")
            Zone[call.Record] = call.Value;
        else if (Zone.GetValueOrDefault(call.Record) == call.Value)
            Zone.Remove(call.Record);
        await Task.Delay(TimeSpan.FromSeconds(5), world.Time, stop);
    }

    private string? Fetch(string host, string token) => Zone.GetValueOrDefault($"_acme-challenge.{host.TrimStart('*', '.')}.")
        ?? (IsReachable && host[0] != '*' ? proxy.Challenges.GetValueOrDefault(token) : null);

    private sealed class Handler(AcmeLab lab) : HttpMessageHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
            (request.RequestUri!.Host == "ca.example" ? lab.Authority : lab.Other).SendAsync(request, cancellationToken);
    }
}
