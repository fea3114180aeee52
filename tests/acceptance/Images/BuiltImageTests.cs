namespace Orchestrator.Tests.Acceptance.Images;

public sealed class BuiltImageTests
{
    private const string Stack = """
        services:
          report:
            image: localhost:1/report
            build: {context: ., dockerfile_inline: "FROM busybox:latest\nENV REPORT=1"}
            command: [echo, done]
            deploy: {mode: replicated-job}
            x-orch: {schedule: "@yearly"}
        """;

    [Fact]
    public async Task The_image_of_a_job_that_has_not_run_outlives_a_prune_and_its_removal_from_the_manager()
    {
        await using var lab = await LabCluster.UpAsync(2, "--managers", "1");
        await lab.DeployAsync("host1", "app", Stack, "--detach");
        const string Format = "{{.Spec.TaskTemplate.ContainerSpec.Image}}";
        var image = (await lab.LinesAsync("host1", "service", "inspect", "-f", Format, "app_report"))[0];
        await lab.RunAsync("host2", "image", "inspect", image);
        await lab.RunAsync("host2", "image", "prune", "--all", "--force");

        // The worker serves its copy.
        await lab.RunAsync("host1", "rmi", "--force", "localhost:1/report");
        await lab.RunAsync("host1", "node", "update", "--availability", "pause", "host2");
        await lab.RunAsync("host1", "service", "run", "app_report");
        await lab.RunAsync("host1", "image", "inspect", image);
    }
}
