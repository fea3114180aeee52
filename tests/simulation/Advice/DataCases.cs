using Orchestrator.Manager.Images;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;
using static Orchestrator.Shared.Model.Problems.ProblemTypes;
using static Orchestrator.Tests.Simulation.Advice.AdviceLab;

namespace Orchestrator.Tests.Simulation.Advice;

/// <summary>Advice of several commands. Each case has typed the earlier ones when it ends.</summary>
internal static class DataCases
{
    internal static IEnumerable<AdviceCase> All =>
    [
        new(new(StandbyImageMissing, "update"), async lab =>
        {
            CopyImagesOnlyWithLogin(lab);
            await lab.CreateSecretAsync("key", "test");
            await lab.DeployAsync(
                VolumeCases.Database.Replace("/app'", $"/app@sha256:{9999:D64}'", StringComparison.Ordinal),
                VolumeCases.Declare("copies: 1"));
            await lab.Reader.FollowAsync(
                new(StandbyImageMissing, "localhost:1") { Fills = ["login=login --username ann --password-stdin"], Shows = "Succeeded" });
        }),
        new(new(ServiceDataSplit, "scale"), async lab =>
        {
            await SplitAsync(lab);
            var (kept, other) = (lab.Cluster.Hosts[1].Store.MountpointOf(Volume), lab.Cluster.Hosts[2].Store.MountpointOf(Volume));
            await File.WriteAllTextAsync($"{other}/row", "precious");
            string[] fills = [$"DIRECTORY={lab.Cluster.Root}/fetched", "OTHER=host3", "KEPT=host2"];
            Assert.Contains("host2, host3", (await lab.Reader.AwaitAsync(new(ServiceDataSplit)))["Advice"], StringComparison.Ordinal);
            await lab.Reader.FollowAsync(new(ServiceDataSplit, "OTHER") { Fills = fills, Shows = "Successfully copied" });
            await lab.Reader.FollowAsync(new(ServiceDataSplit, "KEPT") { Fills = fills, Shows = "Successfully copied" });
            Assert.Equal("precious", await File.ReadAllTextAsync($"{kept}/row"));
        }),
    ];

    /// <summary>The leader's real work on images. The primary has the image, and any other node needs the registry.</summary>
    private static void CopyImagesOnlyWithLogin(AdviceLab lab)
    {
        var work = new ImageWork();
        HashSet<NodeId> holders = [new("host2")];
        lab.EachTurn(() =>
        {
            work.Follow(lab.State, lab.Now);
            if (work.TakeCommand(lab.Now) is { } command)
            {
                lab.Apply(command);
                return;
            }

            foreach (var (node, request) in work.StartChecks())
                work.EndCheck(node, request, new([.. request.Images.Where(_ => holders.Contains(node)).Select(Held)]));
            foreach (var (node, request) in work.StartFetches(lab.Now))
            {
                if (request.Login is not null)
                    holders.Add(node);
                var result = new ImageObservation(request.Image, node);
                result = holders.Contains(node) ? result with { Held = Held(request.Image) } : result with { Failure = "unauthorized" };
                work.EndFetch(result, lab.Now);
            }
        });

        static HeldImage Held(string image) => new(image, "sha256:id");
    }

    /// <summary>The entry has the rules of a release before 0.13.0, which spread the replicas.</summary>
    private static Task SplitAsync(AdviceLab lab)
    {
        var spec = new ServiceSpec
        {
            Name = "app_db", Mode = new() { Replicated = new() { Replicas = 2 } },
            TaskTemplate = new()
            {
                ContainerSpec = new()
                {
                    Image = "localhost:1/app", Args = ["1d"], Mounts = [new() { Type = "volume", Source = Volume, Target = "/app/data" }],
                },
            },
        };
        var creation = new CreateService(new("split"), spec) { At = lab.Now };
        lab.Cluster.Leader.Cluster.Current = CommandApplier.Run(lab.State, lab.State.Index + 1, creation).State;
        return lab.PassAsync(10);
    }
}
