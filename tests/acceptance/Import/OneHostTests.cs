namespace Orchestrator.Tests.Acceptance.Import;

/// <summary>Imports from a single Docker, which runs beside orch.</summary>
public sealed class OneHostTests
{
    [Fact]
    public async Task A_Compose_project_takes_its_files_to_orch_and_brings_its_new_writes_back()
    {
        await using var site = await DockerLab.UpAloneAsync();
        var (orch, compose) = (site.Orch, site.Inside("switch").With($"DOCKER_HOST={site.Socket("host1")} docker-compose -p notes"));
        await File.WriteAllTextAsync(site.Work.At("compose.yml"), """
            services:
              app: {image: "site:1", init: true, command: [sleep, 1d], restart: always, volumes: ["data:/data"]}
            volumes:
              data:
            """);
        await compose.RunAsync("up --detach");
        await compose.RunAsync("exec -T app sh -c 'echo docker >/data/notes'");

        await orch.RunAsync($"swarm import --yes --from {site.Socket("host1")} --project notes");
        Assert.Empty(await site.Docker().RunAsync("ps --quiet"));
        await orch.RunAsync("exec notes_app sh -c 'echo orch >>/data/notes'");

        await orch.RunAsync("swarm import --back --yes");
        Assert.Equal("docker\norch", await compose.RunAsync("exec -T app cat /data/notes"));
        Assert.Empty(await orch.RunAsync("stack ls --format {{.Name}}"));
    }
}
