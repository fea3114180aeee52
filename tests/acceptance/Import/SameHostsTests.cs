namespace Orchestrator.Tests.Acceptance.Import;

/// <summary>Imports from Docker on the same hosts, while a client adds a row to PostgreSQL with every request.</summary>
public sealed class SameHostsTests(ITestOutputHelper output)
{
    private static readonly string[] Slots = ["blog_store.1", "blog_store.2", "shop_db.1"];

    [Fact]
    public async Task A_Swarm_keeps_its_rows_and_files_through_an_import_the_way_back_and_a_killed_import()
    {
        await using var site = await DockerLab.UpAsync(3);
        await site.DeployAsync();
        await CreateTablesAsync(await site.InSwarmAsync("shop_db.1"));
        var (orch, oddFiles) = (site.Orch, site.Inside("switch").With("odd-files"));
        var (hosts, specs) = (await Task.WhenAll(Slots.Select(site.Docker().HostAsync)), await site.SpecsAsync());
        var files = await oddFiles.RunAsync($"write {SwarmStacks.StoreFolder(site.Work.At(hosts[0]))}");
        await using var client = Order(site, "host1", 8080);
        await client.ProgressAsync();

        await orch.RunAsync($"{site.ImportSwarm} --yes");
        await HasAllRowsAsync(client, orch.With("exec shop_db.1"));
        Assert.Equal(hosts, await Task.WhenAll(Slots.Select(orch.HostAsync)));
        Assert.Equal(files, await oddFiles.RunAsync($"describe {SwarmStacks.StoreFolder(site.Lab.DataRoot(hosts[0]))}"));
        await site.ServesAsync("host3", 8081, "the blog");
        await Wait.UntilAsync(() => site.ServesAsync("host2", 8082, "the blog"));
        await site.HasNoHelpersAsync();
        await DeployChangesNothingAsync(orch, "shop");
        await DeployChangesNothingAsync(orch, "blog");

        await orch.RunAsync("swarm import --back --yes");
        await HasAllRowsAsync(client, await site.InSwarmAsync("shop_db.1"));
        Assert.Equal(hosts, await Task.WhenAll(Slots.Select(site.Docker().HostAsync)));
        Assert.Equal(specs, await site.SpecsAsync());
        Assert.Equal(files, await oddFiles.RunAsync($"describe {SwarmStacks.StoreFolder(site.Work.At(hosts[0]))}"));
        await (await site.InSwarmAsync("blog_store.2")).ShowsAsync("cat /files/starts-2", "^start.start.start$");
        await site.HasNoHelpersAsync();
        Assert.Empty(await orch.RunAsync("stack ls --format {{.Name}}") + await orch.RunAsync("secret ls --quiet"));

        // The client is killed while the services are stopped. It runs outside of the lab, because "lab exec" cannot pass SIGKILL on.
        var direct = site.InWork(CommandRunner.Machine).With($"'{OrchBinary.Path}' -H unix://{site.Lab.Socket("host1")}");
        await using (var import = direct.Start($"{site.ImportSwarm} --yes"))
        {
            await import.PrintsAsync("Copied the last changes");
            import.Kill();
        }
        await orch.RunAsync("swarm import");
        await orch.RunAsync($"{site.ImportSwarm} --yes");
        await HasAllRowsAsync(client, orch.With("exec shop_db.1"));
        await orch.RunAsync("swarm import --finish --yes");
        Assert.Empty(await site.Docker().RunAsync("service ls --quiet"));
        await site.HasNoHelpersAsync();
    }

    [Fact]
    public async Task A_Compose_project_goes_to_orch_back_without_its_new_writes_and_to_orch_again()
    {
        await using var site = await DockerLab.UpAsync(3);
        var (orch, docker) = (site.Orch, site.Docker("host2"));
        var compose = site.Inside("switch").With($"DOCKER_HOST={site.Socket("host2")} docker-compose -p notes -f notes.yml");
        var import = $"swarm import --yes --from {site.Socket("host2")} --project notes";
        await compose.RunAsync("up --detach");
        var database = await compose.RunAsync("ps --quiet db");
        await CreateTablesAsync(docker.With($"exec {database}"));
        await using (var first = Order(site, "host2", 8090))
        {
            await first.ProgressAsync();
            await orch.RunAsync(import);
            await HasAllRowsAsync(first, orch.With("exec notes_db.1"));
            await DeployChangesNothingAsync(orch, "notes");
        }

        await orch.RunAsync("exec notes_db.1 psql -c 'drop table orders'");
        await orch.RunAsync("swarm import --back --discard-writes --yes");
        await using var client = Order(site, "host2", 8090);
        await HasAllRowsAsync(client, docker.With($"exec {database}"));
        Assert.Equal("always", await docker.RunAsync("inspect --format {{.HostConfig.RestartPolicy.Name}} " + database));

        // The volume with the discarded writes is not overwritten.
        await orch.RefusedAsync(import, "would conflict with the volume notes_data");
        await site.Lab.Orch("host2").EventuallyAsync("volume rm notes_data");
        await orch.RunAsync(import);
        await HasAllRowsAsync(client, orch.With("exec notes_db.1"));
        await orch.RunAsync("swarm import --finish --yes");
        Assert.Empty(await docker.RunAsync("ps --all --quiet --filter label=com.docker.compose.project"));
    }

    private static async Task CreateTablesAsync(CommandRunner database)
    {
        await database.EventuallyAsync("psql -c 'create table rows (id serial primary key)'");
        await database.RunAsync(
            "psql -c 'create table orders as select n, repeat(md5(n::text), 8) from generate_series(1, 200000) n; checkpoint'");
    }

    private static Repeater Order(DockerLab site, string host, int port) => new(async _ =>
    {
        var response = await site.Lab.Network().GetAsync($"http://{site.Lab.Endpoint(host, port)}/cgi-bin/order");
        Assert.StartsWith("row ", response);
        return response["row ".Length..];
    });

    private static async Task DeployChangesNothingAsync(CommandRunner orch, string stack)
    {
        var tasks = await orch.LinesAsync($"stack ps --quiet {stack}");
        var report = await orch.RunAsync($"stack deploy -c {stack}.yml {stack}");
        Assert.Contains("Unchanged: ", report);
        Assert.DoesNotMatch("(?m)^(Creating|Updating|Removing) ", report);
        Assert.Equal(tasks.Order(), (await orch.LinesAsync($"stack ps --quiet {stack}")).Order());
    }

    private async Task HasAllRowsAsync(Repeater client, CommandRunner database)
    {
        await client.ProgressAsync();
        output.WriteLine($"{client}");
        var acknowledged = client.Responses;
        Assert.Distinct(acknowledged); // the id of a lost row would be given out again
        Assert.Empty(acknowledged.Except(await database.LinesAsync("psql -qXAt -c 'select id from rows'")));
        Assert.Equal("200000", await database.RunAsync("psql -qXAt -c 'select count(*) from orders'"));
        Assert.Equal(DockerLab.Password, await database.RunAsync("cat /run/secrets/db-password"));
    }
}
