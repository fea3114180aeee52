using System.Text;
using Orchestrator.Cli.Compose;
using Orchestrator.Cli.Compose.Conversion;
using Orchestrator.Shared.Compose;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Tests.Unit.Cli.Compose;

/// <summary>A stack whose file is gone gets one that means the same.</summary>
public sealed class RecoveredFileTests
{
    private static readonly string Root = Checkout.At("tests/unit/Cli/Compose/Golden");

    public static TheoryData<string> Specs() =>
        [.. Directory.GetFiles(Root, "spec.json", SearchOption.AllDirectories).Select(f => Path.GetFileName(Path.GetDirectoryName(f))!)
            .Order(StringComparer.Ordinal)];

    [Theory]
    [MemberData(nameof(Specs))]
    public void The_file_of_a_stack_that_runs_means_the_same_stack(string name)
    {
        var spec = ModelJson.Read<StackSpec>(File.ReadAllBytes(Path.Combine(Root, name, "spec.json")));

        var text = ComposeWriter.Write(RecoveredFile.Build(spec, "app", _ => null));
        var read = ComposeReader.Read(
            new ComposeInputs { Files = [new ComposeText("stack.yml", Encoding.UTF8.GetBytes(text), null)], Folder = "/" });

        Assert.Equal("", string.Join('\n', read.Problems.Select(p => $"{p}\n{text}")));
        var again = StackConversion.Convert(read.File!, "app", prune: false);
        Assert.Equal(Texts(spec with { Secrets = [] }), Texts(again));
    }

    [Fact]
    public void A_zero_that_means_something_stays()
    {
        var service = new ServiceSpec
        {
            Name = "app_web",
            Mode = new() { Replicated = new() { Replicas = 0 } },
            TaskTemplate = new()
            {
                ContainerSpec = new() { Image = "i", StopGracePeriod = TimeSpan.Zero, Orch = new() { MemorySwappiness = 0 }, Init = false },
                RestartPolicy = new() { Delay = TimeSpan.Zero },
            },
        };
        var text = ComposeWriter.Write(RecoveredFile.Build(new() { Services = [service] }, "app", _ => null));
        foreach (var line in (string[])["replicas: 0", "stop_grace_period: 0s", "mem_swappiness: 0", "init: false", "delay: 0s"])
            Assert.Contains(line, text, StringComparison.Ordinal);
    }

    [Fact]
    public void It_looks_as_people_write_it()
    {
        var spec = new StackSpec
        {
            Services =
            [
                new()
                {
                    Name = "shop_web",
                    Labels = new Dictionary<string, string> { [StackSpec.NamespaceLabel] = "shop", [StackSpec.ImageLabel] = "nginx" },
                    Mode = new() { Replicated = new() { Replicas = 3 } },
                    TaskTemplate = new()
                    {
                        ContainerSpec = new()
                        {
                            Image = "nginx:latest@sha256:0123", Env = ["PRICE=5$"],
                            Secrets = [new() { SecretName = "shop_key", File = new() { Name = "key", Mode = 0x124 } }],
                        },
                        Networks = [new() { Target = "n1", Aliases = ["web"] }],
                    },
                    EndpointSpec = new() { Ports = [new() { TargetPort = 80, PublishedPort = 8080 }] },
                },
            ],
            Networks = [new() { Name = "shop_default", Driver = "overlay" }],
        };
        Assert.Equal(
            """
            services:
              web:
                image: nginx
                environment:
                  PRICE: "5$$"
                ports:
                  - "8080:80"
                secrets:
                  - key
                deploy:
                  replicas: 3
            secrets:
              key:
                external: true
                name: shop_key

            """,
            ComposeWriter.Write(RecoveredFile.Build(spec, "shop", id => id == "n1" ? "shop_default" : null)));
    }

    /// <summary>The platforms of a service that runs are those of its image.</summary>
    private static TaskSpec WithoutPlatforms(TaskSpec task) => task.Placement is not { Platforms.Count: > 0 } placement ? task
        : task with
        {
            Placement = placement with { Platforms = [] } is var rest && ModelJson.Digest(rest) == ModelJson.Digest(new Placement())
                ? null
                : rest,
        };

    private static string[] Texts(StackSpec spec) =>
    [
        .. spec.Networks.Select(n => Encoding.UTF8.GetString(ModelJson.Write(n with { EnableIpv6 = n.EnableIpv6 == true }))),
        .. spec.Configs.Select(c => Encoding.UTF8.GetString(ModelJson.Write(c))),
        .. spec.Services.Select(s => Encoding.UTF8.GetString(ModelJson.Write(s with
        {
            TaskTemplate = WithoutPlatforms(s.TaskTemplate),
            EndpointSpec = s.EndpointSpec! with { Mode = s.EndpointSpec.Mode is "vip" ? null : s.EndpointSpec.Mode }, // which is the same
        }))),
    ];
}
