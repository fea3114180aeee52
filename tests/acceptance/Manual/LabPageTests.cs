namespace Orchestrator.Tests.Acceptance.Manual;

/// <summary>Runs the guide's pages that start a lab themselves. Their <c>orch lab</c> commands act on the test's own lab.</summary>
public sealed class LabPageTests
{
    [Fact]
    public Task The_guide_starts_a_lab_and_keeps_a_site_running_through_a_power_cut() => FollowAsync("lab");

    [Fact]
    public Task The_guide_keeps_a_site_at_one_address_of_a_LAN_through_a_power_cut_and_new_addresses() => FollowAsync("lan");

    [Fact]
    public Task The_guide_spreads_replicas_with_their_uploads_and_scales_workers_by_a_queue() => FollowAsync("scale-out");

    private static async Task FollowAsync(string page)
    {
        using var work = new ScratchFolder();
        await using var lab = await LabCluster.PlanAsync();
        var reader = CommandRunner.Machine.With(
            $"env -i -C {work.Path} HOME={work.Path} PATH={Path.GetDirectoryName(lab.Program)}:/usr/sbin:/usr/bin "
            + $"DOTNET_ROOT={Environment.GetEnvironmentVariable("DOTNET_ROOT")}");
        var ownLab = $$"""
            orch() {
                if [ "$1" = lab ]; then set -- lab "$2" --root '{{lab.Root}}' --name {{lab.Name}} "${@:3}"; fi
                command orch "$@"
            }
            """;

        await PageScript.FollowAsync(reader, $"docs/guide/{page}.md", work, script => $"{ownLab}\n{script}");
    }
}
