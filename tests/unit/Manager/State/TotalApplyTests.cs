using System.Text;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;
using Orchestrator.Tests.Doubles;
using Orchestrator.Tests.Unit.Records;

namespace Orchestrator.Tests.Unit.Manager.State;

/// <summary>No entry ends a manager, and all managers agree on what each entry did.</summary>
public sealed class TotalApplyTests
{
    private readonly Scene scene = new();

    [Fact]
    public void A_command_that_throws_is_refused_and_leaves_the_state_as_it_was()
    {
        var command = new CreateService(new("web"), Scene.Spec("web")) { At = scene.Now, RequestId = "once" };
        var applied = CommandApplier.Run(scene.State, 9, command, HalfThenThrow);
        Assert.Equal((9UL, true), (applied.Outcome.Index, applied.Outcome.Refusal!.IsFault));
        Assert.IsType<NullReferenceException>(applied.Fault);
        Assert.Equal(StateSnapshot.Digest(scene.State with { Index = 9 }),
            StateSnapshot.Digest(applied.State with { Requests = scene.State.Requests }));
        // A second copy on its way does not do what was said to be undone.
        Assert.Equal(applied.Outcome, CommandApplier.Run(applied.State, 10, command).Outcome);
        Assert.DoesNotContain("machine", applied.Outcome.Refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Exhausted_memory_is_no_outcome_because_other_managers_have_another() =>
        Assert.Throws<OutOfMemoryException>(
            () => CommandApplier.Run(scene.State, 9, new CreateService(new("web"), Scene.Spec("web")) { At = scene.Now },
                (_, _) => throw new OutOfMemoryException()));

    [Theory]
    [InlineData("")]
    [InlineData("short")]
    [InlineData("\u0001.................not JSON")]
    [InlineData("\u0001................null")]
    [InlineData("\u0001................{\"kind\":\"nothing-that-there-is\",\"At\":\"2026-01-01T00:00:00Z\"}")]
    [InlineData("\u0001................{\"kind\":\"service-create\",\"At\":\"2026-01-01T00:00:00Z\",\"Spec\":7}")]
    [InlineData("\u0001................{\"kind\":\"service-create\"}")]
    public void An_entry_that_cannot_be_read_has_no_effect(string entry)
    {
        var log = new RecordingLogger<Cluster>();
        var cluster = new Cluster(1, log);
        cluster.Apply(7, Encoding.UTF8.GetBytes(entry));
        Assert.Equal(7UL, cluster.Current.Index);
        Assert.Equal(1, cluster.Faults);
        Assert.Contains("entry 7", Assert.Single(log.Lines), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("\u0002................{}")]
    [InlineData("\u0001................{\"kind\":\"service-juggle\",\"At\":\"2026-01-01T00:00:00Z\",\"Rules\":1000}")]
    [InlineData("\u0001................{\"kind\":\"services-delete\",\"At\":\"2026-01-01T00:00:00Z\",\"Ids\":[],\"Rules\":1000}")]
    public void An_entry_of_a_newer_release_stops_the_manager_with_a_message(string entry)
    {
        var failure = Assert.Throws<NewerEntryException>(() => new Cluster(1).Apply(7, Encoding.UTF8.GetBytes(entry)));
        Assert.Contains("install the newer release", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_fixed_release_gives_an_entry_the_outcome_that_its_rules_had()
    {
        var (old, patched) = (scene.State, scene.State);
        for (var index = 2UL; index < 40; index++)
        {
            var command = new CreateService(new($"s{index}"), Scene.Spec($"s{index}")) { At = scene.Now, Rules = index < 20 ? 0 : 7 };
            old = CommandApplier.Run(old, index, command,
                (draft, c) => Is(c, index) && c.Rules == 0 ? throw new NullReferenceException() : CommandApplier.Step(draft, c)).State;
            patched = CommandApplier.Run(
                patched, index, command,
                (draft, c) => c.Rules == 0 && Is(c, index)
                    ? throw new InvalidOperationException("the former fault")
                    : CommandApplier.Step(draft, c)).State;
            Assert.Equal(StateSnapshot.Digest(old), StateSnapshot.Digest(patched));
        }

        Assert.Equal(32, patched.Services.Count);

        static bool Is(Command command, ulong index) => command is CreateService && index % 3 == 0;
    }

    [Fact]
    public void The_oldest_manager_decides_by_which_rules_an_entry_is_applied()
    {
        scene.Do(Registered(""));
        Assert.Equal(12, ApplyRules.InForce(scene.State)); // it has not reported its release
        scene.Do(Registered("0.15.0"));
        Assert.Equal(12, ApplyRules.InForce(scene.State));
        scene.Do(Registered("0.13.0"));
        Assert.Equal(12, ApplyRules.InForce(scene.State)); // it was stopped for its upgrade, and has not registered since
        scene.Do(Registered("12.0.0"));
        Assert.Equal(ApplyRules.Newest, ApplyRules.InForce(scene.State));
    }

    [Fact]
    public void The_leader_s_rules_stand_in_an_entry_that_another_manager_wrote()
    {
        var command = new DeleteServices([new("web")]) { At = scene.Now };
        var text = EntryCodec.CommandText(EntryCodec.Write(default, command)).Span;
        Assert.Equal(0, EntryCodec.ReadCommand(EntryCodec.Write(new(1, 2), text, 0)).Rules);
        var read = Assert.IsType<DeleteServices>(EntryCodec.ReadCommand(EntryCodec.Write(new(1, 2), text, 7)));
        Assert.Equal((7, "web"), (read.Rules, read.Ids.Single().Value));
    }

    /// <summary>Release 0.1 left a command's empty lists out of the entry, and read them back as null.</summary>
    [Fact]
    public void A_stack_whose_networks_are_all_external_is_deployed_from_an_entry_without_network_ids()
    {
        var text = """{"kind":"stack-deploy","Name":"s","Spec":{"Services":[{"Name":"s_web","TaskTemplate":{"ContainerSpec":{"Image":"web:1"},"Networks":[{"Target":"edge"}]}}]},"ServiceIds":["web"],"At":"2026-01-01T00:00:00Z"}"""u8;
        var cluster = new Cluster(1);
        cluster.Apply(
            1, EntryCodec.Write(default, new InitSwarm(new() { Id = "swarm" }, scene.State.Nodes.Values.First()) { At = scene.Now }));
        cluster.Apply(2, EntryCodec.Write(default, new CreateNetwork(new("edge"), new() { Name = "edge" }) { At = scene.Now }));
        cluster.Apply(3, EntryCodec.Write(default, text, 0));
        Assert.Equal("s_web", Assert.Single(cluster.Current.Services.Values).Spec.Name);
        Assert.Equal(0, cluster.Faults);
    }

    /// <summary>
    /// Commands of every kind, with ids that meet each other and without any sense, are refused in words: nothing of them is a fault of
    /// Apply.
    /// </summary>
    [Fact]
    public void What_is_read_from_an_entry_does_what_the_command_would_have_done()
    {
        var (tried, refused) = (0, 0);
        var faults = new SortedDictionary<string, string>(StringComparer.Ordinal);
        for (var seed = 0UL; seed < 400; seed++)
        {
            var state = scene.State;
            for (var turn = 0; turn < 25; turn++)
            {
                var command = (Command)new RecordGenerator(new SeededRandom((seed * 1000) + (ulong)turn), (Fill)((seed + (ulong)turn) % 3))
                    .Make(typeof(Command)) with { Rules = 0, RequestId = null };
                var direct = CommandApplier.Run(state, state.Index + 1, command);
                var read = CommandApplier.Run(state, state.Index + 1, EntryCodec.ReadCommand(EntryCodec.Write(default, command)));
                Assert.Equal(direct.Outcome.Refusal?.Message, read.Outcome.Refusal?.Message);
                Assert.Equal(StateSnapshot.Digest(direct.State), StateSnapshot.Digest(read.State));
                tried++;
                refused += direct.Outcome.Refusal is null ? 0 : 1;
                if (direct.Fault is { } fault)
                    faults.TryAdd(
                        $"{command.GetType().Name}: {fault.GetType().Name} {fault.StackTrace!.Split('\n')[0].Trim()}", fault.Message);
                state = direct.State;
            }
        }

        Assert.True(faults.Count == 0, string.Join("\n", faults.Select(f => $"{f.Key}: {f.Value}")));
        TestContext.Current.SendDiagnosticMessage("{0} commands, {1} refused", tried, refused);
    }

    private RegisterNode Registered(string version) =>
        new(scene.State.Nodes.Keys.First(), new() { Hostname = "a", Engine = new() { EngineVersion = version } }, "", "")
        {
            At = scene.Now,
        };

    private static StackReply? HalfThenThrow(Draft draft, Command command)
    {
        CommandApplier.Step(draft, command);
        throw new NullReferenceException("words of this machine");
    }
}
