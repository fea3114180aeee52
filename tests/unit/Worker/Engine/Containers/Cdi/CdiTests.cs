using Orchestrator.Runtime.Spec;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Worker.Engine.Containers;
using Orchestrator.Worker.Engine.Containers.Cdi;

namespace Orchestrator.Tests.Unit.Worker.Engine.Containers.Cdi;

public sealed class CdiTests : IDisposable
{
    private const string Gpus = """
        ---
        cdiVersion: 0.7.0
        kind: vendor.example/gpu
        containerEdits:
          env: [DRIVER=7]
          mounts: [{hostPath: /opt/lib.so, containerPath: /usr/lib/lib.so, options: [ro]}]
          hooks: [{hookName: createContainer, path: /usr/bin/hook, args: [hook, link]}]
        devices:
          - name: 0
            containerEdits: &first
              deviceNodes: [{path: /dev/gpu0, hostPath: /dev/null, fileMode: 0640, permissions: rw}]
              additionalGids: [44, 0]
          - {name: GPU-a, containerEdits: *first}
          - name: "1"
            containerEdits: {deviceNodes: [{path: /dev/gpu1, type: c, major: 195, minor: 1}]}
          - name: all
            containerEdits: {env: [ALL=1]}
        """;

    private readonly string folder = Directory.CreateTempSubdirectory("orch-cdi").FullName;
    private readonly NodeConditions conditions = new(TimeProvider.System);

    private CdiRegistry Registry => field ??= new([Path.Combine(folder, "etc"), Path.Combine(folder, "run")], conditions);

    public void Dispose() => Directory.Delete(folder, recursive: true);

    [Fact]
    public void A_device_with_two_names_is_counted_once_and_all_is_not_counted()
    {
        Write("etc/gpu.yaml", Gpus);
        Assert.Equal(["vendor.example/gpu=0|GPU-a", "vendor.example/gpu=1"], Registry.Read().Units.Select(GenericResourceText.Format));
        Assert.Empty(conditions.Current);
    }

    [Fact]
    public void A_container_gets_the_edits_of_its_devices_and_once_those_of_their_file()
    {
        Write("etc/gpu.yaml", Gpus);
        var host = new HostConfig { DeviceRequests = [new() { Count = DeviceRequest.All, Capabilities = [["gpu"]] }] };
        var edits = Registry.Resolve(host);
        var spec = CdiPlan.Apply(new OciSpec { Process = new() { Env = ["DRIVER=old", "A=1"] } }, edits);
        Assert.Equal("DRIVER=7 A=1", string.Join(' ', spec.Process.Env));
        Assert.Equal(44u, Assert.Single(spec.Process.User.AdditionalGids));
        var mount = Assert.Single(spec.Mounts);
        Assert.Equal("/opt/lib.so /usr/lib/lib.so ro,rbind", $"{mount.Source} {mount.Destination} {string.Join(',', mount.Options)}");
        Assert.Equal(CdiPlan.HookTimeout, Assert.Single(spec.Hooks!.CreateContainer).Timeout);
        Assert.Equal(
            ["/dev/gpu0 c 1:3 416 7 rw", "/dev/gpu1 c 195:1  7 rwm"],
            HostDevices.For(host, edits, new() { Uid = 7 })
                .Select(d => $"{d.Node.Path} {d.Node.Type} {d.Node.Major}:{d.Node.Minor} {d.Node.FileMode} {d.Node.Uid} {d.Access}"));
    }

    [Fact]
    public void A_missing_device_is_refused_with_those_that_the_host_has()
    {
        Write("etc/gpu.yaml", Gpus);
        var refused = Assert.Throws<InvalidContainerException>(() => Registry.Resolve(Using("vendor.example/gpu=7")));
        Assert.StartsWith(
            "unresolvable CDI devices vendor.example/gpu=7: this host has vendor.example/gpu=0, ", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_later_directory_wins_and_two_files_of_one_directory_cancel_each_other()
    {
        Write("etc/a.json", One("A=1"));
        Write("run/b.json", One("A=2"));
        Assert.Equal("A=2", Assert.Single(Registry.Resolve(Using("v.example/c=d")).SelectMany(edit => edit.Env)));
        Write("run/c.json", One("A=3"));
        Assert.Empty(Registry.Read().Units);
        Assert.Contains("defines the device v.example/c=d too", Assert.Single(conditions.Current).Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("a: ", "[", "nested more than 100 levels")]
    [InlineData("a: [&s LONG", ", *s", "more than 50000 values")]
    [InlineData("a: [&s {? LONG : 1}", ", *s", "more than 50000 values")]
    public void A_small_file_that_would_cost_much_is_refused_by_the_limits_of_stack_files(string start, string repeated, string problem)
    {
        var text = start.Replace("LONG", new('x', 100_000), StringComparison.Ordinal) + string.Concat(Enumerable.Repeat(repeated, 1_000));
        var refusal = Assert.Throws<InvalidDataException>(() => YamlToJson.Convert(text + "]"));
        Assert.Contains(problem, refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("x.yaml", "", "it is empty")]
    [InlineData("x.yaml", "kind: [a", "line ")]
    [InlineData("x.yaml", "a: &a [*a]", "an alias names no value")]
    [InlineData("x.yaml", "? [a]\n: b", "not one YAML document")]
    [InlineData("x.yaml", "a: 1\n---\nb: 2", "not one YAML document")]
    [InlineData("x.yaml", "just text", "wrong type")]
    [InlineData("x.yaml", "devices: [~]", "empty item")]
    [InlineData("x.json", "{", "line 1 is not valid JSON")]
    [InlineData("x.json", "null", "it has no devices")]
    [InlineData("x.yaml", "cdiVersion: 2.0.0", "cdiVersion '2.0.0'")]
    [InlineData("x.yaml", "kind: gpu", "kind 'gpu' is not like")]
    [InlineData("x.yaml", "containerEdits: {intelRdt: {closID: a}}", "containerEdits.intelRdt is not supported")]
    [InlineData("x.yaml", "containerEdits: {deviceNodes: [{path: /dev/../x}]}", "'/dev/../x' is not an absolute path")]
    [InlineData("x.yaml", "containerEdits: {hooks: [{hookName: later, path: /x}]}", "needs a hookName")]
    public void A_broken_file_is_a_condition_until_it_is_repaired_and_costs_no_other_file(string name, string text, string problem)
    {
        Write("etc/gpu.yaml", Gpus);
        Write($"run/{name}", text);
        Assert.Equal(2, Registry.Read().Units.Count);
        var condition = Assert.Single(conditions.Current);
        Assert.Equal(ConditionTypes.CdiSpecInvalid, condition.Type);
        Assert.Contains(problem, condition.Message, StringComparison.Ordinal);
        Write($"run/{name}", One("A=1"));
        Assert.Equal(3, Registry.Read().Units.Count);
        Assert.Empty(conditions.Current);
    }

    private static HostConfig Using(string name) => new() { Devices = [new() { PathOnHost = name }] };

    private static string One(string variable) =>
        $$"""{"cdiVersion":"0.5.0","kind":"v.example/c","devices":[{"name":"d","containerEdits":{"env":["{{variable}}"]} }]}""";

    private void Write(string name, string text)
    {
        var path = Path.Combine(folder, name);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.WriteAllText(path, text);
    }
}
