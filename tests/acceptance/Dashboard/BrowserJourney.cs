using Orchestrator.Tests.Acceptance.Clients;

namespace Orchestrator.Tests.Acceptance.Dashboard;

/// <summary>Runs a script of the folder Scripts in the distribution's Chromium. The script saves its pictures in build/dashboard.</summary>
internal static class BrowserJourney
{
    private const string Scripts = "tests/acceptance/Dashboard/Scripts";

    private static readonly string Pictures = Checkout.At("build/dashboard");

    /// <summary>Chromium ends its requests whenever a link or an address changes, so it gets a network namespace of its own.</summary>
    public static Task TakeAsync(Journey journey, string script, params IEnumerable<(string Name, string Value)> more) =>
        TakeAsync(journey, ["unshare", "--net", "sh", "-c", "ip link set lo up && exec node \"$0\""], script, more);

    /// <param name="node">The command that runs a script.</param>
    public static async Task TakeAsync(Journey journey, string[] node, string script, params IEnumerable<(string Name, string Value)> more)
    {
        Assert.SkipUnless(ClientPrograms.Has("node") && ClientPrograms.Has("chromium"), "node or chromium is not on this machine");
        var packages = await ClientPrograms.NpmAsync("tests/acceptance/Dashboard/Npm");
        Directory.CreateDirectory(Pictures);
        using var cpuOfBrowser = await LabBudget.Machine.AdmitAsync(LabBudget.HostsPerCpu);
        await journey.RunAsync(
            node[0], [.. node[1..], Checkout.At($"{Scripts}/{script}")],
            [("NODE_PATH", packages), ("ORCH", OrchBinary.Path), ("SHOTS", Pictures), .. more]);
        journey.Finish();
    }
}
