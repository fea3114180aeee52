using System.Text;
using Orchestrator.Runtime;
using Orchestrator.Runtime.Spec;
using Orchestrator.Shim.Oci;

namespace Orchestrator.Tests.Unit.Shim.Oci;

public sealed class BundleTests
{
    private static OciSpec Read(string json) => Bundle.Read(Encoding.UTF8.GetBytes(json));

    private static string Refusal(string json) => Assert.Throws<RuntimeException>(() => Read(json)).Message;

    [Fact]
    public void Members_that_orch_cannot_obey_are_named_all_at_once() => Assert.Equal(
        "config.json: process.selinuxLabel is not supported: orch does not support SELinux; "
        + "config.json: mounts[1].uidMappings is not supported: orch maps owners only as the container's user namespace does: use the mount option idmap; "
        + "config.json: linux.intelRdt is not supported: orch does not support Intel RDT",
        Refusal("""
            {"ociVersion":"1.2.0","root":{"path":"r"},"process":{"args":["x"],"selinuxLabel":"a:b"},
             "mounts":[{"destination":"/a"},{"destination":"/b","uidMappings":[{"size":1}]}],"linux":{"intelRdt":{"closID":"x"}}}
            """));

    [Fact]
    public void Empty_values_and_unknown_members_are_ignored()
    {
        var spec = Read("""
            {"ociVersion":"1.0.2-dev","root":{"path":"r","of":"tomorrow"},"tomorrow":{"x":1},
             "process":{"args":["x"],"selinuxLabel":"","scheduler":null},"linux":{"mountLabel":"","timeOffsets":{},"resources":{"rdma":{}}}}
            """);
        Assert.Equal("r", spec.Root!.Path);
    }

    [Theory]
    [InlineData("""{"root":{"path":"r"},"process":{"args":["x"]}}""", "config.json: ociVersion is missing")]
    [InlineData("""{"ociVersion":"2.0.0","process":{"args":["x"]}}""",
        "config.json: ociVersion 2.0.0 is not supported: expected 1.x; config.json: root.path is missing")]
    [InlineData("""{"ociVersion":"1.0.0","root":{"path":"r"},"process":{"cwd":"here"}}""",
        "config.json: process.args is missing; config.json: process.cwd here is not an absolute path")]
    [InlineData("""{"ociVersion":"1.0.0","root":{"path":"r"},"process":{"args":["x"]},"linux":{"namespaces":[{"type":"user"}]}}""",
        "config.json: a new user namespace needs linux.uidMappings and linux.gidMappings")]
    [InlineData(
        """{"ociVersion":"1.0.0","root":{"path":"r"},"process":{"args":["x"]},"hooks":{"poststop":[{"path":"true","timeout":0}]}}""",
        "config.json: hooks.poststop: true is not an absolute path; config.json: hooks.poststop: the timeout of true must be above 0")]
    public void What_is_missing_or_wrong_is_named(string json, string problem) => Assert.Equal(problem, Refusal(json));

    [Fact]
    public void What_is_not_json_is_refused_as_such() => Assert.StartsWith("config.json: ", Refusal("{"), StringComparison.Ordinal);

    [Fact]
    public void The_example_of_spec_can_be_run()
    {
        var json = OciJson.OciSpec.WriteText(SpecFile.Example);
        Assert.Equal(["sh"], Read(json).Process.Args);
    }
}
