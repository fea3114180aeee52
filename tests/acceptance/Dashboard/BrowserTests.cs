using System.Globalization;
using Orchestrator.Tests.Acceptance.Clients;
using static Orchestrator.Tests.Acceptance.Dashboard.BrowserJourney;

namespace Orchestrator.Tests.Acceptance.Dashboard;

/// <summary>
/// The pages of <c>orch dashboard</c> in the distribution's chromium, by <c>./test acceptance dashboard</c>.
/// The pictures are in build/dashboard.
/// </summary>
public sealed class BrowserTests
{
    [Fact]
    public async Task People_scale_roll_back_type_and_upload()
    {
        await using var journey = await Journey.BeginAsync();
        (await journey.Host.OrchAsync("swarm", "init")).Succeeded();
        (await journey.Host.OrchAsync(
            "service", "create", "--name", "web", "--stop-grace-period", "0s", "--update-delay", "0s", "busybox", "sleep", "100000"))
            .Succeeded();
        await TakeAsync(journey, "act_journey.js");
    }

    [Fact]
    public async Task People_deploy_a_stack_and_find_what_the_cluster_holds()
    {
        await using var journey = await Journey.BeginAsync();
        (await journey.Host.OrchAsync("swarm", "init")).Succeeded();
        (await journey.Host.OrchAsync("volume", "create", "left")).Succeeded();
        await TakeAsync(journey, "places_journey.js");
    }

    [Fact]
    public async Task People_see_who_may_connect_to_a_service_a_port_and_a_TCP_route()
    {
        await using var journey = await Journey.BeginAsync();
        (await journey.Host.OrchAsync("swarm", "init")).Succeeded();
        await TakeAsync(journey, "access_journey.js");
    }

    [Fact]
    public async Task People_log_in_and_repair_nodes_volumes_routes_and_updates()
    {
        Assert.SkipUnless(ClientPrograms.Has("restic"), "restic is not on this machine");
        await using var lab = await LabCluster.UpAsync(3, "--managers", "1");
        await using var journey = await Journey.BeginAsync();
        journey.IsOnMachine = true;
        await TakeAsync(
            journey, "repair_journey.js", ("LAB_ROOT", lab.Root), ("LAB_NAME", lab.Name), ("ORCH_HOST", $"unix://{lab.Socket("host1")}"));
    }

    [Fact]
    public async Task People_create_WordPress_from_a_pasted_file_and_from_Git()
    {
        Assert.SkipUnless(ClientPrograms.Has("git"), "git is not on this machine");
        await using var lab = await LabCluster.UpAsync(1);
        await lab.LoadProgramsAsync("wordpress:6", "mariadb:10.11");
        await using var journey = await Journey.BeginAsync();
        journey.IsOnMachine = true;
        journey.Limit *= 2; // two databases are initialized
        await TakeAsync(
            journey, [OrchBinary.Path, "lab", "exec", "--root", lab.Root, "--name", lab.Name, "switch", "--", "node"], "create_journey.js",
            ("LAB_ROOT", lab.Root), ("LAB_SOCKET", lab.Socket("host1")));
    }

    [Fact]
    public async Task People_log_in_through_a_provider_in_the_browser_and_in_the_terminal()
    {
        Assert.SkipUnless(ClientPrograms.Has("docker") && ClientPrograms.Has("faketime"), "docker or faketime is not on this machine");
        await using var lab = await LabCluster.UpAsync(3);
        await using var journey = await Journey.BeginAsync();
        journey.IsOnMachine = true;
        await TakeAsync(
            journey, ["nsenter", $"--net=/proc/{lab.State.Switch!.Process.Pid}/ns/net", "node"], "oidc_journey.js",
            ("LAB_ROOT", lab.Root), ("LAB_NAME", lab.Name), ("LAB_SOCKET", lab.Socket("host3")));
    }

    [Fact]
    public async Task Every_page_is_legible_and_without_a_fault_of_accessibility()
    {
        await using var journey = await Journey.BeginAsync();
        journey.Limit *= 2; // it checks every page in each look
        await TakeAsync(journey, "look_journey.js");
    }

    [Fact]
    public async Task Slots_problems_logs_and_passwords_follow_their_rules()
    {
        await using var journey = await Journey.BeginAsync();
        await TakeAsync(journey, "logic_journey.js");
    }

    /// <summary>For <c>ORCH_PAGE_MINUTES</c>, or for 18 seconds with the new tasks of an hour.</summary>
    [Fact]
    public async Task Pages_that_stay_open_keep_their_size()
    {
        await using var journey = await Journey.BeginAsync();
        if (Environment.GetEnvironmentVariable("ORCH_PAGE_MINUTES") is { } minutes)
            journey.Limit += TimeSpan.FromMinutes(double.Parse(minutes, CultureInfo.InvariantCulture));
        await TakeAsync(journey, "stay_journey.js");
    }
}
