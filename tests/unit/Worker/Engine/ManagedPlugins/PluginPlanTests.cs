using System.Text;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Worker.Engine.ManagedPlugins;

namespace Orchestrator.Tests.Unit.Worker.Engine.ManagedPlugins;

public sealed class PluginPlanTests
{
    private static readonly PluginConfig Config = PluginFolder.ReadConfig(Encoding.UTF8.GetBytes("""
        {
          "description": "ssh", "entrypoint": ["/sshfs"], "interface": {"socket": "sshfs.sock", "types": ["docker.volumedriver/1.0"]}, "network": {"type": "host"},
          "linux": {"capabilities": ["CAP_SYS_ADMIN"], "devices": [{"name": "fuse", "path": "/dev/fuse", "settable": ["path"]}]},
          "env": [{"name": "DEBUG", "settable": ["value"], "value": "0"}, {"name": "FIXED", "value": "1"}, {"name": "OPEN", "settable": ["value"]}],
          "mounts": [{"name": "keys", "source": "/root/.ssh", "destination": "/keys", "type": "bind", "settable": ["source"]}], "args": {"name": "args", "settable": ["value"], "value": ["-v"]}
        }
        """));

    private static readonly InstalledPlugin Plugin = new()
    {
        Id = "p", Name = "sshfs:latest", Config = Config, Settings = SettingPlan.Initial(Config),
    };

    [Fact]
    public void A_plugin_names_every_permission_and_gets_only_what_was_granted()
    {
        var needed = PrivilegePlan.For(Config);
        Assert.Equal(["network host", "mount /root/.ssh", "device /dev/fuse", "capabilities CAP_SYS_ADMIN"],
            needed.Select(p => $"{p.Name} {string.Join(',', p.Value)}"));
        Assert.Empty(PrivilegePlan.Missing(needed, [.. needed.Reverse()]));
        Assert.Equal(["mount: /root/.ssh"], PrivilegePlan.Missing(needed, [.. needed.Where(p => p.Name != "mount")]));
    }

    [Fact]
    public void Settings_change_together_or_not_at_all()
    {
        var problems = new List<Problem>();
        var set = SettingPlan.Set(Plugin, ["DEBUG=1", "OPEN.value=a=b", "keys.source=/keys", "fuse=/dev/other", "args=-q --all"], problems);
        Assert.Empty(problems);
        Assert.Equal(["FIXED=1", "DEBUG=1", "OPEN=a=b"], set.Env);
        Assert.Equal(("/keys", "/dev/other", "-q --all"), (set.Mounts[0].Source, set.Devices[0].Path, string.Join(' ', set.Args)));

        SettingPlan.Set(Plugin, ["FIXED=2", "DEBUG=1", "nothing=1", "keys.destination=/x", "=1"], problems);
        Assert.Equal(
            ["\"FIXED\" is not settable in plugin sshfs:latest", "\"nothing\" is not settable in plugin sshfs:latest",
                "\"keys.destination\" is not settable in plugin sshfs:latest", "invalid setting '=1': write NAME[.FIELD]=VALUE"],
            problems.Select(p => p.Message));
    }

    [Theory]
    [InlineData("{}")]
    [InlineData("""{"entrypoint": ["/x"], "interface": {"socket": "../x.sock"}}""")]
    [InlineData("nonsense")]
    public void A_config_that_names_no_program_or_socket_is_refused(string json) =>
        Assert.StartsWith("the plugin's config.json ",
            Assert.Throws<ImageException>(() => PluginFolder.ReadConfig(Encoding.UTF8.GetBytes(json))).Message, StringComparison.Ordinal);
}
