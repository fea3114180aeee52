using Orchestrator.Cli.Commands.Inspection;
using Orchestrator.Shared.Model;

namespace Orchestrator.Tests.Unit.Cli.Commands;

/// <summary>The texts are compared with what docker 28.2 prints for the same objects.</summary>
public sealed class PrettyTextTests
{
    private static readonly DateTimeOffset Now = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);

    [Fact]
    public void A_service_is_described_in_dockers_words()
    {
        var service = new Service
        {
            Id = new("s1"),
            UpdateStatus = new()
            {
                State = UpdateState.Completed, StartedAt = Now.AddMinutes(-5), CompletedAt = Now.AddMinutes(-4),
                Message = "update completed",
            },
            Spec = new()
            {
                Name = "web",
                Mode = new() { Replicated = new() { Replicas = 2 } },
                RollbackConfig = new() { Parallelism = 3, Monitor = TimeSpan.FromSeconds(5) },
                TaskTemplate = new()
                {
                    ContainerSpec = new()
                    {
                        Image = "busybox", User = "root", Init = true, CapabilityAdd = ["CAP_NET_ADMIN"],
                        Sysctls = new Dictionary<string, string> { ["net.ipv4.ip_forward"] = "1" },
                        Ulimits = [new() { Name = "nofile", Soft = 10, Hard = 20 }],
                        Mounts = [new() { Type = "volume", Source = "data", Target = "/v", ReadOnly = true }],
                        Healthcheck = new() { Test = ["CMD-SHELL", "true"], Interval = TimeSpan.FromMinutes(1) },
                    },
                    LogDriver = new() { Name = "local", Options = new Dictionary<string, string> { ["max-file"] = "2" } },
                    Resources = new() { Limits = new() { NanoCpus = 500_000_000 } },
                    Networks = [new() { Target = "n1" }, new() { Target = "n2" }],
                },
            },
        };
        Assert.Equal(
            """

            ID:		s1
            Name:		web
            Service Mode:	Replicated
             Replicas:	2
            UpdateStatus:
             State:		completed
             Started:	5 minutes ago
             Completed:	4 minutes ago
             Message:	update completed
            Placement:
            RollbackConfig:
             Parallelism:	3
             On failure:	pause
             Monitoring Period: 5s
             Max failure ratio: 0
             Rollback order:    stop-first
            ContainerSpec:
             Image:		busybox
             Init:		true
             User: root
            Capabilities:
             Add: CAP_NET_ADMIN
            SysCtls:
             net.ipv4.ip_forward: 1
            Ulimits:
             nofile: 10:20
            Mounts:
             Target:	/v
              Source:	data
              ReadOnly:	true
              Type:		volume
            Log Driver:
             Name:		local
             LogOpts:
              max-file:       2
            Resources:
             Limits:
              CPU:		0.5
            Networks: front n2 
            Endpoint Mode:	vip
             Healthcheck:
              Interval = 1m0s
              Retries = 0
              StartPeriod =	0s
              Timeout =	0s
              Tests:
            	 Test = CMD-SHELL
            	 Test = true
            """,
            ServiceText.Write(service, new Dictionary<string, string> { ["n1"] = "front" }, Now));
    }

    [Fact]
    public void A_node_is_described_with_its_drivers_and_the_roots_that_it_trusts()
    {
        var text = NodeText.Write(new Node
        {
            Id = new("n1"),
            Description = new()
            {
                Engine = new()
                {
                    EngineVersion = "1.0",
                    Plugins =
                    [
                        new() { Type = "Volume", Name = "local" }, new() { Type = "Log", Name = "gelf" },
                        new() { Type = "Log", Name = "local" },
                    ],
                },
                TlsInfo = new() { TrustRoot = "PEM\n", CertIssuerSubject = "subject", CertIssuerPublicKey = "key" },
            },
        });
        Assert.EndsWith(
            """
            Plugins:
             Log:		gelf, local
             Volume:		local
            Engine Version:		1.0
            TLS Info:
             TrustRoot:
            PEM

             Issuer Subject:	subject
             Issuer Public Key:	key
            """, text, StringComparison.Ordinal);
    }
}
