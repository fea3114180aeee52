using System.Globalization;

namespace Orchestrator.Tests.Acceptance.Budgets;

/// <summary>The two faults that <c>src/Linux/BackgroundGc.c</c> works around, in a small program with the release's runtime.</summary>
/// <remarks>The program runs on one CPU, which the kernel divides between its threads in the same way under any load.</remarks>
public sealed class BackgroundGcTests(BackgroundGcTests.Programs programs) : IClassFixture<BackgroundGcTests.Programs>
{
    private const string Obsolete = "the runtime no longer has this fault: delete its workaround and this test";

    private static readonly CommandRunner OneCpu = CommandRunner.Machine.With($"taskset -c {Thread.GetCurrentProcessorId()}");

    /// <summary>Marking is about 60 % of a background collection, and one time slice about 4 %.</summary>
    [Fact]
    public async Task A_collection_of_young_objects_does_not_wait_until_the_whole_heap_is_marked()
    {
        const int MaxPercent = 25;
        var runner = OneCpu.WithVariable("DOTNET_GCgen0size", "100000");

        Assert.InRange(await PercentAsync(programs.WithWorkarounds), 0, MaxPercent);
        Assert.True(await PercentAsync(programs.Plain) > MaxPercent, Obsolete);

        async Task<int> PercentAsync(string program) => int.Parse(await runner.RunAsync($"{program} wait"), CultureInfo.InvariantCulture);
    }

    /// <summary>A main thread with a real-time priority always wins the race against the new thread; any other mostly does.</summary>
    [Fact]
    public async Task A_collection_stays_in_the_background_when_its_thread_starts_slowly()
    {
        var realTime = OneCpu.With("chrt --reset-on-fork --fifo 1");
        var runner = (await realTime.TryAsync("true")).ExitCode == 0 ? realTime : OneCpu;

        Assert.Equal(["background"], await KindsAsync(programs.WithWorkarounds));
        Assert.True((await KindsAsync(programs.Plain)).Contains("blocking"), Obsolete);

        async Task<HashSet<string>> KindsAsync(string program)
        {
            HashSet<string> kinds = [];
            for (var run = 0; run < 15; run++)
                kinds.Add(await runner.RunAsync($"{program} kind"));
            return kinds;
        }
    }

    /// <summary>Compiles the program once, and links it twice.</summary>
    public sealed class Programs : IAsyncLifetime
    {
        private static readonly CommandRunner Compiler = CommandRunner.Machine with { Timeout = TimeSpan.FromMinutes(10) };

        private readonly ScratchFolder folder = new();

        internal string WithWorkarounds => folder.At("with/collector");

        internal string Plain => folder.At("plain/collector");

        public async ValueTask InitializeAsync()
        {
            await PublishAsync("with", "-p:HasWorkarounds=true");
            Directory.Delete(folder.At("parts/bin"), recursive: true); // the SDK does not link again for other arguments
            await PublishAsync("plain", "--no-restore");
        }

        public ValueTask DisposeAsync()
        {
            folder.Dispose();
            return ValueTask.CompletedTask;
        }

        private Task PublishAsync(string name, string options) => Compiler.RunAsync(
            $"dotnet publish '{Checkout.At("tests/acceptance/Budgets/Collector")}' -c Release -o {folder.At(name)} {options} -v quiet "
            + $"-p:PublishAot=true -p:NuGetAudit=false -p:UseArtifactsOutput=true -p:ArtifactsPath={folder.At("parts")} "
            + "--disable-build-servers");
    }
}
