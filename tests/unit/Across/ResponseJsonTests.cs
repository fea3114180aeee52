using System.Text;
using System.Text.Json;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Http.Json;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Tests.Unit.Compatibility;

namespace Orchestrator.Tests.Unit.Across;

public sealed class ResponseJsonTests
{
    private static JsonElement Shown<T>(T value, string version = "1.50") =>
        JsonDocument.Parse(ResponseJson.Write(value, ApiVersion.Parse(version)!.Value)).RootElement;

    /// <summary>The JSON at a path; "absent" when there is none.</summary>
    private static string At(JsonElement json, string path)
    {
        foreach (var step in path.Split('.'))
        {
            if (!json.TryGetProperty(step, out json))
                return "absent";
        }

        return json.GetRawText();
    }

    private static readonly Network Lan = new() { Name = "lan", Id = new("n1"), Version = new(3) };

    public static TheoryData<object, string, string> Members => new()
    {
        { new Service { Id = new("s"), Spec = new() }, "Spec.Labels", "{}" },
        { new Service { Id = new("s"), Spec = new() }, "Spec.Networks", "absent" },
        { new Service
        {
            Id = new("s"), Spec = new() { TaskTemplate = new() { ContainerSpec = new() } },
        }, "Spec.TaskTemplate.ContainerSpec.Labels", "absent" },
        { new Secret { Id = "s", Spec = new() }, "Spec.Labels", "{}" },
        { new Config { Id = "c", Spec = new() }, "Spec.Labels", "{}" },
        { new Node { Id = new("n") }, "Spec.Labels", "{}" },
        { new Node { Id = new("n") }, "Description.Hostname", "\"\"" },
        { new Swarm { Id = "c" }, "Spec.Labels", "{}" },
        { new Swarm { Id = "c" }, "Spec.TaskDefaults", "{}" },
        { new Swarm { Id = "c" }, "DefaultAddrPool", """["10.0.0.0/8"]""" },
        { new ServiceTask { Id = new("t"), Spec = new() }, "Status.PortStatus", "{}" },
        { new ServiceUpdateReply(), "Warnings", "null" },
        { Lan, "Labels", "{}" },
        { Lan, "Options", "{}" },
        { Lan, "Containers", "{}" },
        { Lan, "ConfigFrom.Network", "\"\"" },
        { new ContainerInspect { Id = "c" }, "NetworkSettings.Ports", "{}" },
        { new ContainerInspect { Id = "c" }, "Mounts", "[]" },
        { new ContainerInspect { Id = "c" }, "ExecIDs", "null" },
        { new ContainerInspect { Id = "c" }, "SizeRw", "absent" },
        { new ContainerInspect { Id = "c" }, "HostConfig.Binds", "null" },
        { new ContainerInspect { Id = "c" }, "HostConfig.ConsoleSize", "[0,0]" },
        { new ContainerInspect { Id = "c" }, "HostConfig.Links", "null" },
        // [] would mean that nothing is masked, if a client sends it back.
        { new ContainerInspect { Id = "c" }, "HostConfig.MaskedPaths", "null" },
        { new ContainerInspect { Id = "c" }, "HostConfig.Tmpfs", "absent" },
        { new ContainerInspect { Id = "c" }, "Config.Labels", "{}" },
        { new ContainerInspect
        {
            Id = "c", Config = new() { Healthcheck = new() { Test = ["CMD", "x"] } },
        }, "Config.Healthcheck.StartPeriod", "absent" },
        { new ContainerInspect { Id = "c" }, "Config.User", "\"\"" },
        { new ContainerInspect { Id = "c" }, "Config.Entrypoint", "null" },
        { new ContainerInspect { Id = "c", Config = new() { Entrypoint = [] } }, "Config.Entrypoint", "[]" },
        { new ContainerInspect { Id = "c", Config = new() { Env = ["A=1"] } }, "Config.Env", """["A=1"]""" },
        { new ContainerSummary { Id = "c" }, "Ports", "[]" },
        { new ContainerCreateReply { Id = "c" }, "Warnings", "[]" },
        { new IdReply { Id = "c" }, "Warnings", "absent" },
        { new Volume { Name = "v" }, "Labels", "{}" },
        { new Volume { Name = "v" }, "UsageData", "absent" },
        { new InfoReply(), "Plugins.Authorization", "null" },
        { new InfoReply(), "Swarm.RemoteManagers", "null" },
        { new InfoReply(), "CDISpecDirs", "[]" },
        { new InfoReply(), "Swarm.Cluster", "absent" },
    };

    [Theory]
    [MemberData(nameof(Members))]
    public void A_member_without_a_value_is_shown_as_docker_shows_it(object response, string path, string json)
    {
        var contract = ResponseJson.Contract(response.GetType(), ApiVersion.Newest);
        Assert.Equal(json, At(JsonSamples.Write(response, contract), path));
    }

    [Theory]
    [InlineData("1.50", "absent", "absent", "absent")]
    [InlineData("1.49", "\"\"", "null", "false")]
    [InlineData("1.24", "\"\"", "null", "false")]
    public void An_images_config_shows_what_only_containers_have_to_older_clients(
        string version, string hostname, string volumes, string tty)
    {
        var shown = Shown(new ImageInspect { Id = "i", Config = new() { Env = ["A=1"] } }, version);
        Assert.Equal((hostname, volumes, tty, """["A=1"]"""),
            (At(shown, "Config.Hostname"), At(shown, "Config.Volumes"), At(shown, "Config.Tty"), At(shown, "Config.Env")));
    }

    [Fact]
    public void What_is_stored_and_sent_between_nodes_leaves_empty_members_out()
    {
        Assert.DoesNotContain(
            "Labels", Encoding.UTF8.GetString(ModelJson.Write(new Service { Id = new("s"), Spec = new() })), StringComparison.Ordinal);
        Assert.DoesNotContain("Containers", Encoding.UTF8.GetString(ModelJson.Write(Lan)), StringComparison.Ordinal);
    }

    [Fact]
    public void A_response_can_be_sent_back_as_a_request()
    {
        var shown = Shown(new ContainerInspect { Id = "c", Config = new() { Image = "busybox" } });
        using var body = JsonDocument.Parse(
            $$"""{"HostConfig":{{shown.GetProperty("HostConfig").GetRawText()}},{{shown.GetProperty("Config").GetRawText()[1..]}}""");
        Assert.Empty(UnknownProperties.FindLacking(body.RootElement, ModelJson.Contract(typeof(ContainerCreateRequest))));
    }
}
