using System.Text.Json;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Tests.Unit.Shared.Model;

/// <summary>Released versions store and send these names.</summary>
public sealed class WireNamesTests
{
    [Fact]
    public void Update_states_keep_their_names() =>
        AssertNames<UpdateState>("updating paused completed rollback_started rollback_paused rollback_completed", s => s.ToWireName());

    [Fact]
    public void Container_states_keep_their_names() =>
        AssertNames<ContainerRunState>("created running paused restarting removing exited dead", s => s.ToWireName());

    [Fact]
    public void Health_statuses_keep_their_names() =>
        AssertNames<HealthStatus>("starting healthy unhealthy none", s => s.ToWireName());

    [Fact]
    public void Local_node_states_keep_their_names() =>
        AssertNames<LocalNodeState>("inactive pending active error locked", s => s.ToWireName());

    [Fact]
    public void Stack_actions_keep_their_names() => Assert.Equal("created updated unchanged removed", JsonNames<StackAction>());

    [Theory]
    [InlineData("""{"State":"rollback_started","Message":"update waits for db"}""")]
    [InlineData("{}")]
    public void A_stored_update_status_is_written_as_it_was_read(string json) =>
        Assert.Equal(
            json, ModelJson.Type<UpdateStatus>().WriteText(ModelJson.Type<UpdateStatus>().Read(json)!));

    private static void AssertNames<T>(string expected, Func<T, string> toName) where T : struct, Enum
    {
        Assert.Equal(expected, JsonNames<T>());
        Assert.Equal(expected, string.Join(' ', Enum.GetValues<T>().Select(toName)));
    }

    private static string JsonNames<T>() where T : struct, Enum =>
        string.Join(' ', Enum.GetValues<T>().Select(value => JsonElement.Parse(ModelJson.Write(value)).GetString()));
}
