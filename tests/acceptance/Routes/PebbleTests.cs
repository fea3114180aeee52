using System.Buffers.Text;
using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Orchestrator.Manager.Routes.Acme;
using Orchestrator.Manager.Routes.Acme.Protocol;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;
using Orchestrator.Tests.Doubles;
using ManagerCluster = Orchestrator.Manager.State.Cluster;

namespace Orchestrator.Tests.Acceptance.Routes;

/// <summary>The client and the leader's loop against Pebble, which checks every signature and refuses a quarter of the nonces.</summary>
public sealed class PebbleTests : IAsyncDisposable
{
    private const string Shop = "shop.example";
    private const string Wildcard = "*.shop.example";

    private static readonly TimeProvider Time = TimeProvider.System;

    private readonly int httpPort = FreePorts.Next();
    private readonly ScratchFolder hooks = new();
    private readonly ManagerCluster cluster = new(1);
    private readonly CertificateTable proxy = new();
    private readonly RecordingLogger<PebbleTests> log = new();
    private readonly PebbleServer pebble;

    public PebbleTests()
    {
        pebble = new(httpPort);
        cluster.ProposeThrough(new DirectLog(cluster));
    }

    public async ValueTask DisposeAsync()
    {
        await pebble.DisposeAsync();
        hooks.Dispose();
    }

    /// <summary>One test, because Pebble takes longer to start than to issue.</summary>
    [Fact]
    public async Task Names_and_wildcards_get_verified_certificates_by_one_order_each_and_refusals_are_explained()
    {
        var root = await pebble.ReadyAsync();
        await InstallHookAsync();
        var config = new AcmeConfig { Directory = pebble.Directory, Email = "ops@shop.example", DnsHook = "zone" };
        await DoAsync(new InitSwarm(new() { Id = "swarm" }, Sites.Node(1)) { At = Time.GetUtcNow() });
        await DoAsync(new CreateService(new("web"), Sites.Service("web", Sites.Routes(Shop, Wildcard))) { At = Time.GetUtcNow() });

        await ConfigureAsync(config);
        await LeadUntilAsync(() => Problem(Shop).Contains("--acme-ca", StringComparison.Ordinal));

        // Nothing listens for the validation yet.
        await ConfigureAsync(config with { TrustedRoots = pebble.TrustedRoot });
        await LeadUntilAsync(() => Problem(Shop).EndsWith("(connection)", StringComparison.Ordinal)
            && cluster.Current.SiteCertificates.GetValueOrDefault(Wildcard) is { Issued: not null, Challenge: null });
        Assert.StartsWith($"{Shop} points to 127.0.0.1, which is no node; the authority could not validate {Shop}", Problem(Shop));
        Assert.Equal(["present", "cleanup"], (await File.ReadAllLinesAsync(hooks.At("calls"))).Distinct());

        await OrderWithLostResponseAsync();
        var chains = proxy.Follow(cluster.Current).Chains;
        Assert.Equal([Wildcard, "www.other.example"], chains.Keys.Order(StringComparer.Ordinal));
        Assert.All(chains.Values, chain => Assert.Equal(X509ChainStatusFlags.NoError, Sites.Verify(chain, root, Time.GetUtcNow())));
        await Shell.EventuallyAsync("Pebble's log", () => Task.FromResult(pebble.Count("Issued certificate")), count => count == 2);
        Assert.Equal(1, pebble.Count("accounts in memory"));
    }

    [Fact]
    public async Task An_authority_that_demands_an_external_account_takes_the_binding_and_refuses_another_key()
    {
        var key = RandomNumberGenerator.GetBytes(32);
        var encoded = Base64Url.EncodeToString(key);
        await using var strict = new PebbleServer(
            httpPort, $$""", "externalAccountBindingRequired": true, "externalAccountMACKeys": {"shop": "{{encoded}}"}""");
        await strict.ReadyAsync();
        using var transport = new AcmeTransport(AcmeTransport.Connect(strict.TrustedRoot), Time);
        Task<string> Register(byte[] mac) =>
            new AcmeClient(strict.Directory, transport).RegisterAsync(EcKeys.Generate(), null, CancellationToken.None, new("shop", mac));

        await Assert.ThrowsAsync<AcmeException>(() => Register(new byte[32]));
        Assert.StartsWith("https://127.0.0.1:", await Register(key));
    }

    /// <summary>A former leader has stored and placed an order, and ended before it could store the order's URL.</summary>
    private async Task OrderWithLostResponseAsync()
    {
        const string Host = "www.other.example";
        var account = cluster.Current.AcmeAccounts[pebble.Directory];
        await DoAsync(new RemoveService(new("web")) { At = Time.GetUtcNow() });
        await DoAsync(new CreateService(new("www"), Sites.Service("www", Sites.Routes(Host, Wildcard))) { At = Time.GetUtcNow() });
        await DoAsync(new EditCertificates
        {
            Certificates = [new() { Host = Host, Order = new() { Directory = pebble.Directory, Key = EcKeys.Generate() } }],
            At = Time.GetUtcNow(),
        });
        using var transport = new AcmeTransport(AcmeTransport.Connect(pebble.TrustedRoot), Time);
        var (client, key) = (new AcmeClient(pebble.Directory, transport), new AccountKey(account.Key, account.Url));
        var url = await client.PlaceOrderAsync(key, Host, null, CancellationToken.None);

        await using var responder = new ChallengeServer(httpPort, proxy);
        await LeadUntilAsync(() => cluster.Current.SiteCertificates[Host].Issued is not null);
        Assert.Equal("valid", (await client.GetOrderAsync(key, url, CancellationToken.None)).Status);
    }

    private string Problem(string host) => Sites.Overview(cluster.Current, host, Time.GetUtcNow()).Problem ?? "";

    private async Task DoAsync(Command command) => Assert.Null((await cluster.ProposeAsync(command, CancellationToken.None)).Refusal);

    private Task ConfigureAsync(AcmeConfig config) => DoAsync(Sites.Configure(cluster.Current, config, Time.GetUtcNow()));

    /// <summary>Runs the loop for one term, which ends when the condition holds.</summary>
    private async Task LeadUntilAsync(Func<bool> done)
    {
        var services = new AcmeServices
        {
            Resolve = (_, _) => Task.FromResult<IPAddress[]>([IPAddress.Loopback]),
            RunHook = new DnsHooks(hooks.Path, Time).RunAsync,
        };
        using var term = new CancellationTokenSource();
        var loop = new CertificateLoop(new(cluster, Time, log), services, ConfirmAsync).RunAsync(term.Token);
        try
        {
            await Shell.EventuallyAsync(
                "the loop's result", () => Task.FromResult(string.Join('\n', log.Lines)), _ => done() || loop.IsCompleted);
        }
        finally
        {
            await term.CancelAsync();
            await Assert.ThrowsAnyAsync<OperationCanceledException>(() => loop);
        }
    }

    private Task<IReadOnlyList<NodeId>> ConfirmAsync(CancellationToken stop)
    {
        proxy.Follow(cluster.Current);
        return Task.FromResult<IReadOnlyList<NodeId>>([]);
    }

    /// <summary>Another process writes the file: a child that a parallel test is starting would hold it open, and make it busy.</summary>
    private async Task InstallHookAsync()
    {
        await File.WriteAllTextAsync(hooks.At("text"), $$"""
            #!/bin/sh
            echo "$1" >> calls
            [ "$1" = present ] && action=set-txt || action=clear-txt
            exec curl -fsS --noproxy '*' -d "{\"host\": \"$2\", \"value\": \"$3\"}" {{pebble.DnsApi}}/$action
            """);
        (await Shell.RunAsync("install", ["-m", "700", hooks.At("text"), hooks.At("zone")])).Succeeded();
    }

    /// <summary>A log of one member without a disk.</summary>
    private sealed class DirectLog(ManagerCluster cluster) : StubRaft(Time)
    {
        private readonly Lock guard = new();

        public override Task<ulong> ProposeAsync(ReadOnlyMemory<byte> entry, CancellationToken stop)
        {
            lock (guard)
            {
                cluster.Apply(cluster.Current.Index + 1, entry);
                return Task.FromResult(cluster.Current.Index);
            }
        }
    }
}
