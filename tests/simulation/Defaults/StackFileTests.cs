using Orchestrator.Manager.State.Tasks;

namespace Orchestrator.Tests.Simulation.Defaults;

/// <summary>The questions and refusals that a stack's files raise.</summary>
public sealed class StackFileTests : CheckoutScene
{
    private const string Web = $"web: {{{Idle}}}";
    private const string Override = "services: {web: {environment: {DEBUG: '1'}}}";
    private const string Backup = "x-orch: {volumes: {backup: {to: /backups, password: key}}}\nsecrets: {key: {environment: BACKUP_KEY}}";

    [Theory]
    [InlineData("-c compose.yml", 0)]
    [InlineData("-c compose.yml -c compose.override.yml", 1)]
    [InlineData("--accept OverrideRead", 1)]
    public async Task An_override_file_is_asked_about_once(string flags, int variables)
    {
        Write("compose.yml", $"services: {{{Web}}}");
        Write("compose.override.yml", Override);
        Assert.Equal("OverrideRead", await ListCodesAsync());
        await DeployAsync(flags);

        await DeployAsync();
        Assert.Equal(variables, EnvironmentOf("web").Count);
    }

    [Fact]
    public async Task An_override_file_that_appears_later_is_asked_about_too()
    {
        Write("compose.yml", $"services: {{{Web}}}");
        await DeployAsync();
        Write("compose.override.yml", Override);

        Assert.Equal("OverrideRead", await ListCodesAsync());
    }

    [Fact]
    public async Task The_questions_of_all_stages_and_the_losses_come_together()
    {
        Write("compose.yml", $"services: {{{Web}}}");
        Write("more.yml", Override);
        await DeployAsync("-c compose.yml -c more.yml");
        Write("compose.yml", $"services: {{web: {{{Idle}, environment: [P=$DB_PASSWORD], volumes: ['./db:/app/db']}}}}");
        Write("db/PG_VERSION", "17");

        Assert.Equal("VariableUnset DatabaseUploaded FileDropped", await ListCodesAsync());
        Assert.Equal(2, (await DeployAsync("--dry-run", typed: "")).Error.Split("The deploy will ask").Length - 1);
        await DeployAsync(typed: "y");
        Assert.Equal(["P="], EnvironmentOf("web"));
    }

    [Theory]
    [InlineData("", null, true)]
    [InlineData("", "n", true)]
    [InlineData("", "y", false)]
    [InlineData("--accept ServiceRemoved", null, false)]
    public async Task A_service_that_has_left_the_file_is_removed_on_request(string flags, string? typed, bool stays)
    {
        const string Debug = $"debug: {{{Idle}, profiles: [debug]}}";
        Write("compose.yml", $"services: {{{Web}, {Debug}, adminer: {{{Idle}}}}}");
        await DeployAsync("--profile debug");
        Write("compose.yml", $"services: {{{Web}, {Debug}}}");

        await DeployAsync(flags, typed);
        Assert.Equal((stays, true), (Find("adminer") is not null, Find("debug") is not null));
        await DeployAsync(typed: flags.Length == 0 && typed is null ? "n" : "");
    }

    [Fact]
    public async Task The_only_service_is_renamed_with_its_route()
    {
        const string Keys = $"{Idle}, x-orch: {{routes: [{{host: shop.example, port: 80}}]}}";
        Write("compose.yml", $"services: {{web: {{{Keys}}}}}");
        await DeployAsync();
        Write("compose.yml", $"services: {{site: {{{Keys}}}}}");

        await DeployAsync("--accept ServiceRemoved");

        Assert.Null(Find("web"));
        Assert.Contains(TasksOf("site"), task => task.IsServing);
    }

    [Fact]
    public async Task A_stack_that_is_deployed_from_two_files_in_turn_loses_no_service()
    {
        Write("a.yml", $"services: {{{Web}}}");
        Write("b.yml", $"services: {{worker: {{{Idle}}}}}");
        foreach (var file in "abba")
            await DeployAsync($"-c {file}.yml --accept ServiceRemoved");

        Assert.All(["web", "worker"], service => Assert.NotNull(Find(service)));
    }

    [Theory]
    [InlineData("", "[redis-server, /s.conf, --sentinel]", true)]
    [InlineData("", "[redis-sentinel, /s.conf]", true)]
    [InlineData(", deploy: {endpoint_mode: dnsrr}, x-orch: {addresses: stable}", "[redis-sentinel, /s.conf]", false)]
    [InlineData("", "[exporter, --sentinel]", false)]
    public async Task A_Sentinel_that_would_see_virtual_addresses_is_a_question(string keys, string command, bool asks)
    {
        Write("compose.yml", $$$"""
            services:
              a: {image: localhost:1/app, command: [redis-server]{{{keys}}}}
              watch: {image: localhost:1/app, command: {{{command}}}}
            """);
        await DeployAsync(typed: asks ? "y" : "");
        await DeployAsync();
    }

    [Fact]
    public async Task A_service_and_a_volume_may_have_a_name_that_begins_with_x()
    {
        Write("compose.yml", $"x-other: {{a: b}}\nservices: {{x-ui: {{{Idle}, volumes: ['x-ui:/app/panel']}}}}\nvolumes: {{x-ui: }}");
        await DeployAsync();

        Assert.Equal("app_x-ui", Assert.Single(ContainerOf("x-ui").Mounts).Source);
    }

    [Theory]
    [InlineData("'/srv/db:/app/db'", 1)]
    [InlineData("'/srv/db:/app/db:ro'", 0)]
    [InlineData("'/var/run/docker.sock:/app/socket'", 0)]
    [InlineData("{type: bind, source: /srv/db, target: /app/db, bind: {create_host_path: true}, x-orch: {data: local}}", 0)]
    [InlineData("'nfs:/app/db'", 1)]
    [InlineData("'unsaved:/app/db'", 0)]
    public async Task A_backup_that_would_leave_data_out_is_refused(string mount, int code)
    {
        const string Nfs = "driver_opts: {type: nfs, o: addr=127.0.0.1, device: ':/export'}";
        const string Volumes = $"volumes: {{data: , nfs: {{{Nfs}}}, unsaved: {{{Nfs}, x-orch: {{data: local}}}}}}";
        var web = $"{Idle}, volumes: ['data:/app/data', {mount}], deploy: {{replicas: 0}}";
        Write("compose.yml", $"services: {{web: {{{web}}}}}\n{Volumes}\n{Backup}");

        var result = await TryAsync();
        Assert.True(result.ExitCode == code, result.Error);
        Assert.Equal(code == 1, result.Error.Contains("data: local", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("source=app_up,target=/up", true, 1)]
    [InlineData("type=bind,source=/srv,target=/up", true, 1)]
    [InlineData("source=app_up,target=/up --accept BackupIncomplete", true, 0)]
    [InlineData("source=app_up,target=/up,readonly", true, 0)]
    [InlineData("source=app_data,target=/up", true, 0)]
    [InlineData("type=tmpfs,target=/up", true, 0)]
    [InlineData("source=app_up,target=/up", false, 0)]
    public async Task An_update_adds_no_data_that_the_backup_of_the_whole_stack_leaves_out(string mount, bool isOfStack, int code)
    {
        Variables["BACKUP_KEY"] = "correct-horse";
        var volumes = isOfStack
            ? $"volumes: {{data: }}\n{Backup}"
            : "volumes: {data: {x-orch: {backup: {to: /backups, password: key}}}}\nsecrets: {key: {environment: BACKUP_KEY}}";
        Write("compose.yml", $"services: {{web: {{{Idle}, volumes: ['data:/data'], deploy: {{replicas: 0}}}}}}\n{volumes}");
        await DeployAsync();

        var result = await RunAsync($"service update --detach --mount-add {mount} app_web");

        Assert.True(result.ExitCode == code, result.Error);
        Assert.Equal(code == 1, result.Error.Contains("--accept BackupIncomplete", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("replicas: 2", "", 1)]
    [InlineData("replicas: 2", "x-orch: {data: local}", 0)]
    [InlineData("replicas: 2", "name: 'media-{{.Task.Slot}}'", 0)]
    [InlineData("replicas: 1", "", 0)]
    [InlineData("mode: global", "", 0)]
    public async Task Replicas_that_would_each_write_a_volume_of_their_own_are_refused(string mode, string keys, int code)
    {
        Write("compose.yml", Spread(mode, keys));
        Assert.Equal(code, (await TryAsync()).ExitCode);
    }

    [Theory]
    [InlineData("db", "", "", 1)]
    [InlineData("db", ", x-orch: {shared: true}", "", 0)]
    [InlineData("db", ", read_only: true", "", 0)]
    [InlineData("db", "", ", deploy: {placement: {constraints: [node.hostname != host1]}}", 0)]
    [InlineData("indexer", "", "", 0)]
    public async Task A_second_copy_of_a_service_does_not_write_the_first_ones_path(string name, string keys, string more, int code)
    {
        const string Mount = "type: bind, source: /srv/db, target: /app/db, bind: {create_host_path: true}";
        Write("compose.yml", $"services: {{db: {{{Idle}, volumes: [{{{Mount}}}]}}}}");
        await DeployAsync();
        Write("staging.yml", $"services: {{{name}: {{{Idle}, volumes: [{{{Mount}{keys}}}]{more}}}}}");

        var result = await RunAsync("stack deploy --detach -c staging.yml staging");
        Assert.True(result.ExitCode == code, result.Error);
    }

    [Fact]
    public async Task Scaling_does_not_divide_a_volume_either()
    {
        Write("compose.yml", Spread("replicas: 1", ""));
        await DeployAsync();

        Assert.Equal(1, (await RunAsync("service scale --detach app_web=3")).ExitCode);
        Assert.Single(TasksOf("web"));
    }

    private static string Spread(string mode, string keys)
    {
        var limit = mode == "mode: global" ? "" : ", placement: {max_replicas_per_node: 1}";
        return $"services: {{web: {{{Idle}, volumes: ['media:/app/media'], deploy: {{{mode}{limit}}}}}}}\nvolumes: {{media: {{{keys}}}}}";
    }
}
