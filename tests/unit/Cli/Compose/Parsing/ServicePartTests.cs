using Orchestrator.Cli.Compose;
using Orchestrator.Cli.Compose.Parsing;
using Orchestrator.Cli.Compose.Parsing.Services;
using Orchestrator.Cli.Compose.Syntax;
using Orchestrator.Shared.Model;

namespace Orchestrator.Tests.Unit.Cli.Compose.Parsing;

/// <summary>The parsers of a service's sections, each alone. The golden files hold what they do together.</summary>
public sealed class ServicePartTests
{
    private readonly ProblemList problems = new();

    [Fact]
    public void Amounts_under_deploy_win_over_the_older_keys_one_by_one()
    {
        var service = DeployParser.Read(Body("{mem_limit: 1g, cpus: 2, scale: 3, deploy: {resources: {limits: {memory: 64m}}}}"),
            new ComposeService { Name = "web", At = default });

        Assert.Equal((64L << 20, 2_000_000_000L), (service.Resources!.Limits!.MemoryBytes, service.Resources.Limits.NanoCpus));
        Assert.Equal(3UL, service.Mode.Replicated!.Replicas);
        Assert.Equal("web", service.Name);
        Assert.False(problems.Any);
    }

    [Theory]
    [InlineData("no", RestartCondition.None, null)]
    [InlineData("unless-stopped", RestartCondition.Any, null)]
    [InlineData("on-failure:5", RestartCondition.OnFailure, 5UL)]
    public void Restart_is_read_as_a_policy(string text, RestartCondition condition, ulong? attempts)
    {
        var policy = RestartParser.Short(Body($"{{restart: '{text}'}}"))!;

        Assert.Equal((condition, attempts), (policy.Condition, policy.MaxAttempts));
    }

    [Theory]
    [InlineData("linux", true)]
    [InlineData("linux/arm64/v8", true)]
    [InlineData("linux/arm/v7", false)]
    [InlineData("linux/", false)]
    public void A_platform_names_no_variant_that_nodes_do_not_report(string text, bool accepted)
    {
        var placement = PlacementParser.Read(Body($"{{platform: {text}}}"), deploy: null);

        Assert.Equal((accepted, !accepted), (placement is not null, problems.Any));
    }

    [Fact]
    public void The_host_network_is_ignored_for_a_service_that_publishes_ports()
    {
        Assert.Equal("host", AttachmentParser.Mode(Body("{network_mode: host}")));
        Assert.Null(AttachmentParser.Mode(Body("{network_mode: host, ports: ['80:80']}")));
        Assert.Equal(["network_mode"], problems.Ignored);
    }

    [Fact]
    public void Docker_s_ignored_keys_apply_only_with_a_valid_value()
    {
        var container = HostOptionParser.Read(Body("{shm_size: 64m, pid: private}"), new ContainerSpec(), resources: null);

        Assert.Equal((64L << 20, null), (container.Orch!.ShmSize, container.Orch.PidMode));
        Assert.Equal(["pid"], problems.Ignored);
        Assert.False(problems.Any);
    }

    [Fact]
    public void The_stack_file_s_variables_replace_those_of_its_env_files()
    {
        var inputs = new ComposeInputs
        {
            Files = [], Folder = "/stack", ReadFile = path => path == "/stack/web.env" ? "A=file\nB=file\nC"u8.ToArray() : null,
        };
        var context = new ParserContext(inputs, name => name == "C" ? "shell" : null, problems);

        var variables = new EnvironmentParser(context, Body("{env_file: web.env, environment: [A=stack, UNSET]}")).Variables().Values;

        Assert.Equal(
            new Dictionary<string, string?> { ["A"] = "stack", ["B"] = "file", ["C"] = "shell", ["UNSET"] = null }, variables);
        Assert.False(problems.Any);
    }

    [Fact]
    public void A_mount_names_a_declared_volume_or_a_path()
    {
        var context = new ParserContext(new ComposeInputs { Files = [], Folder = "/stack" }, static _ => null, problems);

        var mounts = new MountParser(context, ["data"], Body("{volumes: ['data:/a:ro', './src:/b', 'date:/c']}")).Read();

        Assert.Equal([("volume", "data", true), ("bind", "/stack/src", false)], mounts.Select(m => (m.Type, m.Source!, m.ReadOnly)));
        Assert.Contains("did you mean 'data'?", Assert.Single(problems.InOrder([])).Message, StringComparison.Ordinal);
    }

    private MapReader Body(string yaml) => new(ComposeYaml.Parse("stack.yml", yaml, problems)!, "services.web", problems);
}
