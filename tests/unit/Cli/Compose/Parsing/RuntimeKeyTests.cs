using System.Text;
using Orchestrator.Cli.Compose;
using Orchestrator.Cli.Compose.Conversion;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Networking;

namespace Orchestrator.Tests.Unit.Cli.Compose.Parsing;

/// <summary>The keys are those of the services <c>web</c> and <c>db</c> in the new stack <c>app</c>.</summary>
public sealed class RuntimeKeyTests
{
    private const string Mac = "02:42:ac:11:65:43";

    [Fact]
    public void A_service_joins_the_namespaces_of_another_by_either_name_and_restarts_with_it()
    {
        var web = Convert(
            "network_mode: 'container:box', pid: 'service:db', ipc: 'container:box'", "container_name: box, ipc: shareable")[1];
        Assert.Equal(["app_db", "app_db", "app_db"], JoinedServices.List(web.TaskTemplate));
        Assert.True(Assert.Single(web.Orch!.DependsOn) is { Service: "app_db", Restart: true });
    }

    [Fact]
    public void Limits_of_block_io_and_real_time_are_read_with_their_units()
    {
        var web = Convert("cpu_rt_period: 1s, cpu_rt_runtime: 400, blkio_config: {device_read_bps: [{path: /dev/a, rate: 2m}]}")[1];
        var own = web.TaskTemplate.ContainerSpec!.Orch!;
        Assert.True(own is { CpuRealtimePeriod: 1_000_000, CpuRealtimeRuntime: 400, BlockIo.ReadBps: [{ Path: "/dev/a", Rate: 2 << 20 }] });
    }

    [Fact]
    public void A_real_time_period_without_a_runtime_asks_nothing_of_the_node() =>
        Assert.Null(Convert("cpu_rt_period: 1000000, cpu_rt_runtime: 0")[1].TaskTemplate.ContainerSpec!.Orch);

    [Theory]
    [InlineData("blkio_config: {weight: 5}", "blkio_config: Range of blkio weight")]
    [InlineData("blkio_config: {device_write_iops: [{path: sda, rate: 1}]}", "blkio_config: bad format for device path")]
    [InlineData("cpu_rt_period: 10, cpu_rt_runtime: 20", "cpu_rt_runtime: cpu real-time runtime cannot be higher")]
    [InlineData("pre_start: [{command: a, per_replica: true}]", "pre_start.per_replica does not work")]
    public void A_value_that_no_node_could_apply_is_refused(string keys, string message) =>
        Assert.StartsWith($"services.web.{message}", Assert.Single(Read(File(keys, "")).Problems).Message, StringComparison.Ordinal);

    [Theory]
    [InlineData($"mac_address: '{Mac}', networks: [default, lan]", $",{Mac}")]
    [InlineData("networks: {lan: {mac_address: '" + Mac + "'}}", Mac)]
    [InlineData("networks: {default: {mac_address: '" + Mac + "'}}", "")]
    [InlineData($"mac_address: '{Mac}', networks: [lan], scale: 2", "")]
    [InlineData("mac_address: '01:00:5e:00:00:01', networks: [lan]", "")]
    public void Only_a_single_task_on_a_macvlan_network_gets_its_mac_address(string keys, string addresses) => Assert.Equal(
        addresses,
        string.Join(',', Convert(keys)[1].TaskTemplate.Networks.Select(one => one.DriverOpts.GetValueOrDefault(FixedMac.Option))));

    [Fact]
    public void The_api_socket_is_an_ordinary_mount_of_the_socket() => Assert.Equal(
        ModelJson.Digest(Convert("volumes: ['/var/run/docker.sock:/var/run/docker.sock']")[1]),
        ModelJson.Digest(Convert("use_api_socket: true")[1]));

    [Fact]
    public void A_shared_anonymous_volume_has_the_name_that_it_has_without_the_sharing() => Assert.Equal(
        ["app_db_var-data_1", "app_db_var-data_1"],
        Convert("volumes_from: [db]", "volumes: [/var/data]").Select(service => service.TaskTemplate.ContainerSpec!.Mounts[0].Source));

    [Fact]
    public void Hooks_before_the_start_are_jobs_in_their_order_with_the_files_and_variables_of_the_service()
    {
        var all = Convert("volumes: [/v], environment: {A: a, B: b}, user: me, container_name: box, depends_on: [db], "
            + "pre_start: [{command: one, environment: {B: c}}, {image: tool}]");
        Assert.Equal(
            ["app_web:app_db app_web-pre-start-2", "app_web-pre-start-1:app_db", "app_web-pre-start-2:app_db app_web-pre-start-1"],
            all.Skip(1).Select(service => $"{service.Name}:{string.Join(' ', service.Orch!.DependsOn.Select(need => need.Service))}"));
        Assert.True(all[2].TaskTemplate.ContainerSpec is { Image: "x", Args: ["one"], Env: ["A=a", "B=c"], User: null });
        Assert.True(all[3] is { Mode.IsJob: true, TaskTemplate.ContainerSpec: { Image: "tool", Mounts: [{ Source: "app_web_v_1" }] } });
        Assert.Equal(["web-pre-start-1"], all[2].TaskTemplate.Networks[0].Aliases);
    }

    [Fact]
    public void The_printed_file_has_the_keys_and_gives_the_same_stack()
    {
        var first = Read(File("volumes: [/v], pre_start: [{command: a}], use_api_socket: true, blkio_config: {weight: 300}", ""));
        var printed = ComposeWriter.Write(first.File!.Source);
        Assert.Contains("pre_start:", printed, StringComparison.Ordinal);
        Assert.Equal(Convert(first).Select(ModelJson.Digest), Convert(Read(printed)).Select(ModelJson.Digest));
    }

    private static string File(string web, string db) => $$"""
        services: {db: {image: y, {{db}} }, web: {image: x, {{web}} } }
        networks: {lan: {driver: macvlan, driver_opts: {parent: eth0}, ipam: {config: [{subnet: 192.0.2.0/24}] } } }
        """;

    private static ComposeResult Read(string text) => ComposeReader.Read(
        new() { Files = [new("stack.yml", Encoding.UTF8.GetBytes(text), null)], Folder = "/", Deployed = new("app", []) });

    private static IReadOnlyList<ServiceSpec> Convert(string web, string db = "") => Convert(Read(File(web, db)));

    private static IReadOnlyList<ServiceSpec> Convert(ComposeResult result)
    {
        Assert.Empty(result.Problems);
        return StackConversion.Convert(result.File!, "app", prune: false).Services;
    }
}
