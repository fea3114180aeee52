using System.Diagnostics;
using Orchestrator.Tests.Bench.Survey.Scenes;

namespace Orchestrator.Tests.Bench.Survey;

/// <summary>Times the features through each interface, with a usual input and a tenfold one, beside their peers.</summary>
internal static class SurveyBench
{
    private const string ScenePrefix = "scene:";

    /// <param name="arguments">Interfaces, scenes, and the beginnings of rows' names. Without any of a kind, all of that kind run.</param>
    internal static async Task<int> RunAsync(string[] arguments)
    {
        var began = Stopwatch.GetTimestamp();
        var named = Enum.GetValues<Via>().Where(via => arguments.Contains(SurveyTable.NameOf(via))).ToList();
        var chosen = arguments.Where(word => word.StartsWith(ScenePrefix, StringComparison.Ordinal)).ToList();
        var prefixes = arguments.Except(named.Select(SurveyTable.NameOf)).Except(chosen).DefaultIfEmpty("").ToList();
        var interfaces = named.Count > 0 ? named : [.. Enum.GetValues<Via>()];
        var table = new SurveyTable();
        await using (var site = await SurveySite.StartAsync())
        {
            var scenes = ListScenes(site).Where(scene => chosen.Count == 0 || chosen.Contains(ScenePrefix + scene.Name));
            foreach (var scene in scenes.SelectMany(scene => new[] { scene.Create(1), scene.Create(10) }))
            {
                var rows = scene.Rows.Where(row => prefixes.Exists(prefix => row.Name.StartsWith(prefix, StringComparison.Ordinal)));
                await SceneRun.RunAsync(site, scene with { Rows = [.. rows] }, interfaces, table);
            }
        }

        table.Print();
        Console.WriteLine($"The survey took {Stopwatch.GetElapsedTime(began).TotalSeconds:F0} s.");
        return table.IsComplete ? 0 : 1;
    }

    private static (string Name, Func<int, Scene> Create)[] ListScenes(SurveySite site) =>
    [
        ("stack", StackScene.Create), ("service", ServiceScene.Create), ("logs", LogScene.Create),
        ("volume", scale => VolumeScene.Create(site, scale)), ("stack-backup", StackBackupScene.Create), ("image", ImageScene.Create),
        ("setup", SetupScene.Create),
    ];
}
