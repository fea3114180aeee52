using System.Net;
using System.Text.Json;
using Microsoft.Extensions.Logging.Abstractions;
using Orchestrator.Manager.Alerts;
using Orchestrator.Manager.Leadership;
using Orchestrator.Manager.Problems;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.Webhooks;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Alerts;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Tests.Simulation.Control;
using Orchestrator.Tests.Simulation.Liveness;

namespace Orchestrator.Tests.Simulation.Alerts;

/// <summary>A request that a receiver has taken. Its alerts are written as <c>STATUS SEVERITY SUMMARY</c>.</summary>
internal sealed record Delivery(string Host, DateTimeOffset At, string Id, string[] Alerts, int Omitted, string Body);

/// <summary>Two managers with the loops of alerts, four nodes and the receivers, all in virtual time.</summary>
internal sealed class AlertLab
{
    internal const string First = "first.example", Second = "second.example", Monitor = "monitor.example";

    private readonly World world = new();
    private readonly SharedLog log;
    private readonly List<(SharedLog.Replica Seat, DeliveryLoop Deliveries)> managers = [];
    private readonly List<Func<CancellationToken, Task>> starts = [];
    private Action? stopLossLoops;

    internal AlertLab(params string[] hosts)
        : this(null, hosts)
    {
    }

    /// <param name="root">It has a directory for each manager's number; null: the managers have no disks.</param>
    internal AlertLab(DirectoryInfo? root, string[] hosts)
    {
        Root = root?.FullName;
        log = new(world.Time, new(1));
        Boot(1);
        Boot(2);
        Restart();
        log.Elect(managers[0].Seat);
        Do(new InitSwarm(new() { Id = "swarm" }, Sites.Node(1)) { At = Now });
        foreach (var number in Enumerable.Range(2, 3))
            Do(new JoinNode(Sites.Node(number)) { At = Now });
        Configure(hosts);
    }

    internal List<Delivery> Taken { get; } = [];

    /// <summary>The times of all requests.</summary>
    internal List<DateTimeOffset> Attempts { get; } = [];

    /// <summary>The paths of the calls to the heartbeat's monitor.</summary>
    internal List<string> Heartbeats { get; } = [];

    /// <summary>The response of a host; null: it hangs.</summary>
    internal Func<string, HttpResponseMessage?> Respond { get; set; } = _ => new(HttpStatusCode.OK);

    internal List<Mail> Mails { get; } = [];

    /// <summary>Replaces the content of every secret.</summary>
    internal byte[]? Password { get; set; }

    /// <summary>The mail server's refusal of a mail; null: it takes the mail.</summary>
    internal Func<Mail, MailException?> RefuseMail { get; set; } = _ => null;

    /// <summary>The registry's response for every tag.</summary>
    internal ImageLookup Tag { get; set; } = new();

    /// <summary>The tags that the registry was asked about.</summary>
    internal List<string> Lookups { get; } = [];

    /// <summary>The number of the three voters that are reachable. Without a majority they have no leader.</summary>
    internal int Reachable { get; set; } = 3;

    internal ClusterState State => log.Leader!.Cluster.Current;

    internal DateTimeOffset Now => world.Time.GetUtcNow();

    internal IEnumerable<string> Conditions => managers.SelectMany(m => m.Deliveries.Failures).Select(failure => failure.Message);

    internal IEnumerable<string> Lines(string host = First) => Taken.Where(d => d.Host == host).SelectMany(d => d.Alerts);

    internal void Do(Command command) =>
        Assert.Null(world.Run(() => log.Leader!.Cluster.ProposeAsync(command, CancellationToken.None), TimeSpan.FromMinutes(1)).Refusal);

    internal void Configure(params string[] hosts)
    {
        var config = new NotificationConfig { Receivers = [.. hosts.Select(host => new WebhookReceiver { Url = $"https://{host}/key" })] };
        Do(new UpdateSwarm(State.Swarm!.Version.Index, State.Swarm.Spec with { Notifications = config }) { At = Now });
    }

    internal void SetNode(int number, NodeState state) =>
        Do(new SetNodeState(new($"node-{number}"), state, "", state == NodeState.Down ? Now : null) { At = Now });

    internal void RunFor(double seconds) => world.RunUntil(() => false, TimeSpan.FromSeconds(seconds));

    /// <summary>Each manager's watch for a leader begins again, with only what is on its disk.</summary>
    internal void Restart()
    {
        var (stopFormer, running) = (stopLossLoops, new CancellationTokenSource());
        stopLossLoops = running.Cancel;
        world.Post(_ => stopFormer?.Invoke(), null);
        starts.ForEach(start => world.Post(_ => _ = CheckedAsync(start, running.Token), null));
    }

    /// <summary>Manager 2 goes on alone.</summary>
    internal void ForceNewCluster() => IsAlone = true;

    internal void ChangeLeader() => world.Post(_ => log.Elect(managers.First(manager => manager.Seat != log.Leader).Seat), null);

    private string? Root { get; }

    private bool IsAlone { get; set; }

    private ManagersView View(int self) => !IsAlone ? ViewOfThree(self)
        : self == 2 ? new(new("node-2"), new NodeId("node-2"), [new(new(2), new("node-2"), Votes: true, Reachable: true)])
        : ViewOfThree(self) with { Leader = null };

    private ManagersView ViewOfThree(int self) => new(
        new($"node-{self}"), Reachable > 1 ? new("node-1") : default(NodeId?),
        [.. Enumerable.Range(1, 3).Select(n => new ManagerMember(new((ulong)n), new($"node-{n}"), Votes: true, n <= Reachable))])
    {
        Statuses = [new(new("node-1"), MemberState.Reachable, Now, ""), new(new("node-2"), MemberState.Reachable, Now, "")],
    };

    private void Boot(int number)
    {
        var cluster = new Cluster((ulong)number);
        var seat = log.Join(new((ulong)number), cluster);
        cluster.ProposeThrough(seat);
        var sender = new WebhookSender(world.Time)
        {
            Connect = () => new Handler(this), SendMail = ReceiveAsync, FindSecret = name => Password ?? cluster.Current.SecretData(name),
        };
        var deliveries = new DeliveryLoop(new(cluster, world.Time, NullLogger.Instance), sender);
        managers.Add((seat, deliveries));
        var finder = new ProblemFinder(() => cluster.Current, () => View(number), world.Time);
        var alerts = new AlertLoop(new(cluster, world.Time, NullLogger.Instance), finder);
        var heartbeat = new HeartbeatLoop(new(cluster, world.Time, NullLogger.Instance), sender);
        var images = new ImageCheckLoop(new(cluster, world.Time, NullLogger.Instance), LookUpAsync);
        var loops = new LeaderLoops(
            seat,
            [
                ("alerts", s => CheckedAsync(alerts.RunAsync, s)), ("notifications", s => CheckedAsync(deliveries.RunAsync, s)),
                ("heartbeat", s => CheckedAsync(heartbeat.RunAsync, s)), ("check of images", s => CheckedAsync(images.RunAsync, s)),
            ],
            world.Time, NullLogger.Instance);
        world.Post(_ => _ = loops.RunAsync(CancellationToken.None), null);
        var directory = Path.Combine(Root ?? "/nonexistent", $"{number}");
        starts.Add(stop => new LeaderLossLoop(finder, () => View(number), sender, world.Time, NullLogger.Instance)
        {
            Announced = new(directory, NullLogger.Instance),
        }.RunAsync(stop));
    }

    /// <summary>The leader would start a loop that throws again, and hide the fault.</summary>
    private async Task CheckedAsync(Func<CancellationToken, Task> run, CancellationToken stop)
    {
        try
        {
            await run(stop);
        }
        catch (Exception fault) when (!stop.IsCancellationRequested)
        {
            world.Post(_ => Assert.Fail(fault.ToString()), null);
        }
    }

    private async Task<HttpResponseMessage> ReceiveAsync(HttpRequestMessage request, CancellationToken stop)
    {
        Attempts.Add(Now);
        var response = Respond(request.RequestUri!.Host);
        if (request.RequestUri.Host == Monitor)
        {
            Heartbeats.Add(request.RequestUri.PathAndQuery);
        }
        else if (response is { IsSuccessStatusCode: true })
        {
            using var json = JsonDocument.Parse(await request.Content!.ReadAsByteArrayAsync(stop));
            var root = json.RootElement;
            string[] alerts =
            [
                .. root.GetProperty("alerts").EnumerateArray()
                    .Select(a => $"{a.GetProperty("status")} {a.GetProperty("severity")} {a.GetProperty("summary")}"),
            ];
            Taken.Add(new(
                request.RequestUri.Host, Now, request.Headers.GetValues("Idempotency-Key").Single(), alerts,
                root.GetProperty("omitted").GetInt32(), root.GetRawText()));
        }

        await Task.Delay(response is null ? Timeout.InfiniteTimeSpan : TimeSpan.FromMilliseconds(200), world.Time, stop);
        return response!;
    }

    private Task<string> ReceiveAsync(Mail mail, CancellationToken stop)
    {
        Attempts.Add(Now);
        if (RefuseMail(mail) is { } refusal)
            throw refusal;
        Mails.Add(mail);
        return Task.FromResult("OK");
    }

    private Task<ImageLookup> LookUpAsync(string image, RegistryAuth login, CancellationToken stop)
    {
        if (image.Contains('@'))
            return Task.FromResult(new ImageLookup { Outcome = ImageLookupOutcome.NotFound });
        Lookups.Add(image);
        return Task.FromResult(Tag);
    }

    private sealed class Handler(AlertLab lab) : HttpMessageHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
            lab.ReceiveAsync(request, cancellationToken);
    }
}
