using Orchestrator.Tests.Acceptance.Import;

namespace Orchestrator.Tests.Acceptance.Manual;

/// <summary>Runs the guide's page about the import beside a real Docker. The packages of the folder Import are needed too.</summary>
public sealed class ImportPageTests
{
    private const string Service = """
        services:
          web:
            image: site:1
            command: [sh, -c, "echo kept >>/data/file; exec httpd -f -h /data"]
            init: true
            volumes: [data:/data]

        """;

    [Fact]
    public async Task The_guide_imports_a_Swarm_goes_back_and_imports_a_Compose_project()
    {
        await using var site = await DockerLab.UpAsync(3);
        var host = site.Inside("host1");
        File.CreateSymbolicLink(site.Work.At("orch"), OrchBinary.Path);
        await WriteAsync(site, "swarm.yml", "    deploy: {placement: {constraints: [node.role == manager]}}\n");
        await WriteAsync(site, "project.yml", "");
        await host.RunAsync("docker stack deploy -c swarm.yml blog");
        await host.RunAsync("docker-compose -p notes -f project.yml up --detach");
        await host.EventuallyAsync("docker service ls --format {{.Replicas}}", "^1/1");

        await PageScript.FollowAsync(host.With($"env ORCH_HOST=unix://{site.Lab.Socket("host1")}"), "docs/guide/from-swarm.md", site.Work);

        await site.Orch.EventuallyAsync("exec notes_web cat /data/file", "^kept\nkept");
        await host.EventuallyAsync("docker service ls --format {{.Name}}={{.Replicas}}", "^blog_web=1/1");
    }

    private static Task WriteAsync(DockerLab site, string name, string keys) =>
        File.WriteAllTextAsync(site.Work.At(name), $"version: \"3.8\"\n{Service}{keys}volumes:\n  data:\n");
}
