namespace Orchestrator.Tests.Acceptance.Volumes;

/// <summary>A project with a named volume, a folder of files and uploads, and a migration that reads the volume.</summary>
public sealed class DataFromTests
{
    private const string Project = """
        services:
          migrate:
            image: busybox:latest
            command: [sh, -c, "cat /data/row >>/data/migrated; true"]
            volumes: [data:/data]
          web:
            image: busybox:latest
            init: true
            command: [sleep, infinity]
            volumes: [data:/data, cache:/cache, {type: bind, source: ./site, target: /site, x-orch: {sync: [index, added]}}]
            depends_on: {migrate: {condition: service_completed_successfully}}
            deploy: {update_config: {monitor: 1ms}}
        volumes: {data: {}, cache: {}}
        """;

    [Fact]
    public async Task A_deployer_with_the_grant_gets_productions_data_before_its_migration_and_keeps_its_own_files()
    {
        using var folder = new ScratchFolder();
        Directory.CreateDirectory(folder.At("site"));
        await File.WriteAllTextAsync(folder.At("site/index"), "released\n");
        await File.WriteAllTextAsync(folder.At("compose.yml"), Project);
        await File.WriteAllTextAsync(folder.At("backups.yml"), $$"""
            x-backup: &backup {backup: {to: {{folder.At("repository")}}, password: password} }
            services:
              web: {volumes: [{type: bind, source: ./site, target: /site, x-orch: *backup}]}
            volumes: {data: {x-orch: *backup} }
            secrets: {password: {external: true} }
            """);
        await using var lab = await LabCluster.UpAsync(2, "--managers", "1");
        var (orch, deploy) = (lab.Orch(), $"stack deploy --resolve-image never -c {folder.At("compose.yml")}");
        await orch.WithInput("a password").RunAsync("secret create password -");
        var production = await DeployerAsync(lab, "production --stack shop --grant backups --grant secret:password");
        await production.RunAsync($"{deploy} -c {folder.At("backups.yml")} shop");
        var ci = await DeployerAsync(lab, "ci --stack staging");

        await File.WriteAllTextAsync(folder.At("site/index"), "changed\n");
        await File.WriteAllTextAsync(folder.At("site/added"), "added\n");
        deploy += " --data-from shop staging";
        await ci.RefusedAsync(deploy, "--grant-add data-from:shop");
        await orch.RunAsync("user update ci --grant-add data-from:shop");
        await ci.RefusedAsync(deploy, "shop_data has no backup yet");

        await orch.RunAsync("exec shop_web.1 sh -c 'echo row >/data/row; echo upload >/site/upload'");
        await orch.RunAsync("volume backup shop_data");
        var snapshots = await orch.RunAsync("volume snapshots --quiet shop_data");
        var filled = (await ci.TryAsync(deploy)).Succeeded();
        Assert.Matches($"staging_data is filled from the backup {snapshots[..8]}", filled.Error);
        Assert.Matches("staging_cache begins empty: shop_cache has no backup setting", filled.Error);
        Assert.Equal(
            ["row", "upload", "changed", "added"],
            await ci.LinesAsync("exec staging_web.1 cat /data/migrated /site/upload /site/index /site/added"));
        Assert.DoesNotContain("MigrationOutdated", (await orch.TryAsync("problems")).Output, StringComparison.Ordinal);

        await ci.RunAsync("exec staging_web.1 sh -c 'echo own >/data/row'");
        await ci.RunAsync(deploy);
        await ci.ShowsAsync("exec staging_web.1 cat /data/row", "^own$");
        Assert.Equal(snapshots, await orch.RunAsync("volume snapshots --quiet shop_data"));
    }

    [Fact]
    public async Task A_migration_that_productions_password_locks_out_gets_a_command_that_lets_it_in()
    {
        using var folder = new ScratchFolder();
        await File.WriteAllTextAsync(folder.At("compose.yml"), $$"""
            services:
              db:
                image: postgres:17
                environment: {POSTGRES_USER: app, POSTGRES_PASSWORD: "${DB_PASSWORD}"}
                volumes: [data:/var/lib/postgresql/data]
                healthcheck: {test: [CMD, pg_isready, -h, 127.0.0.1], start_period: 2m, start_interval: 1s}
              migrate:
                image: postgres:17
                command: [psql, -h, db, -U, app, -c, select 1]
                environment: {PGPASSWORD: "${DB_PASSWORD}"}
                x-orch: {run: before-deploy}
              web: {image: "busybox:latest", init: true, command: [sleep, infinity]}
            volumes:
              data: {x-orch: {backup: {to: {{folder.At("repository")}}, password: password} } }
            secrets: {password: {external: true} }
            """);
        await using var lab = await LabCluster.UpAsync(1);
        await lab.LoadProgramsAsync("postgres:17");
        var (orch, deploy) = (lab.Orch(), $"stack deploy --resolve-image never -c {folder.At("compose.yml")}");
        await orch.WithInput("a password").RunAsync("secret create password -");
        await orch.RunAsync("stack env set --generate shop DB_PASSWORD");
        await orch.RunAsync($"{deploy} shop");
        await orch.RunAsync("volume backup shop");
        await orch.RunAsync("stack env set staging DB_PASSWORD=\"it's another one\"");

        var failed = await orch.TryAsync($"{deploy} --data-from shop staging");
        TestContext.Current.TestOutputHelper?.WriteLine(failed.Error);
        Assert.Contains("The data of staging came from another stack (shop_data)", failed.Error, StringComparison.Ordinal);
        Assert.DoesNotContain("depends_on", failed.Error, StringComparison.Ordinal);
        var advice = failed.Error.Split('\n').Single(line => line.StartsWith("    orch exec", StringComparison.Ordinal));
        await CommandRunner.Machine.WithInput($"orch() {{ {string.Join(' ', orch.Prefix)} \"$@\"; }}\n{advice}").RunAsync("sh -e");
        await orch.RunAsync($"{deploy} --data-from shop staging");
    }

    /// <summary>The lab's hosts see the project's folder. Only for a deployer is it no path of a node.</summary>
    private static async Task<CommandRunner> DeployerAsync(LabCluster lab, string words) => lab.Inside("switch").With("orch")
        .WithVariable("ORCH_TOKEN", await lab.Orch().RunAsync($"user create --role deployer {words}"));
}
