using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Networking;
using Orchestrator.Shared.Validation;
using Orchestrator.Tests.Unit.Manager;

namespace Orchestrator.Tests.Unit.Across;

public sealed class ServiceSpecValidationTests
{
    [Fact]
    public void What_the_stock_client_sends_for_a_plain_service_is_accepted()
    {
        var spec = ModelJson.Read<StackSpec>("""
            {"Services":[{"Name":"web","Labels":{},"TaskTemplate":{"ContainerSpec":{"Image":"web:1","Init":false,"DNSConfig":{},"Isolation":"default",
            "StopGracePeriod":10000000000},"Resources":{"Limits":{},"Reservations":{}},"RestartPolicy":{"Condition":"any","Delay":5000000000,"MaxAttempts":0},
            "Placement":{"Platforms":[{"Architecture":"amd64","OS":"linux"}]},"Networks":[{"Target":"front"}],"ForceUpdate":0,"Runtime":"container"},
            "Mode":{"Replicated":{"Replicas":3}},"UpdateConfig":{"Parallelism":1,"FailureAction":"pause","Monitor":5000000000,"MaxFailureRatio":0,"Order":"stop-first"},
            "RollbackConfig":{"Parallelism":1,"FailureAction":"pause","Monitor":5000000000,"MaxFailureRatio":0,"Order":"stop-first"},
            "EndpointSpec":{"Mode":"vip","Ports":[{"Protocol":"tcp","TargetPort":80,"PublishedPort":8080,"PublishMode":"ingress"}]}}]}
            """u8);
        Assert.Empty(ServiceSpecValidation.Check(spec.Services[0]));
    }

    [Fact]
    public void No_name_of_a_service_adds_a_line_to_the_hosts_file_or_to_resolv_conf()
    {
        var spec = Scene.Spec("web") with
        {
            TaskTemplate = new()
            {
                ContainerSpec = new()
                {
                    Image = "web", Hostname = "a\nb", Hosts = ["10.0.0.1\tdb", "10.0.0.1 a\nb"],
                    DnsConfig = new() { Search = ["a\nb"], Options = ["a\nb"] },
                },
                Networks = [new() { Target = "back", Aliases = ["a\nb"] }],
            },
        };
        var problems = ServiceSpecValidation.Check(spec);
        Assert.Equal(["Aliases", "Hostname", "Hosts", "Options", "Search"], problems.Select(p => p.Where.Split('.')[^1]).Order());
        Assert.All(problems, p => Assert.Contains(@"a\nb' must not contain a line end", p.Message, StringComparison.Ordinal));
    }

    [Fact]
    public void Every_problem_is_reported_at_once_with_its_path()
    {
        var spec = new ServiceSpec
        {
            Name = "bad name",
            TaskTemplate = new()
            {
                ContainerSpec = new() { Image = " ", Mounts = [new() { Type = "bind", Source = "rel", Target = "/x" }] },
                Resources = new() { Limits = new() { MemoryBytes = 1024 } },
                Placement = new() { Constraints = ["node.role=manager"] },
            },
            EndpointSpec = new() { Ports = [new() { TargetPort = 80, PublishedPort = 70000 }] },
        };
        Assert.Equal(
            [
                "EndpointSpec.Ports", "Name", "TaskTemplate.ContainerSpec.Image", "TaskTemplate.ContainerSpec.Mounts",
                "TaskTemplate.Placement.Constraints", "TaskTemplate.Resources.Limits.MemoryBytes",
            ],
            ServiceSpecValidation.Check(spec).Select(p => p.Where).Order(StringComparer.Ordinal));
    }

    [Theory]
    [InlineData(1000_000_000, 2000_000_000, "a reservation of 2 CPUs is more than the limit of 1")]
    [InlineData(-1, 0, "invalid cpu value -0.000000001: must be at least 0.001")]
    public void Impossible_limits_are_named(long limit, long reserved, string message)
    {
        var spec = Scene.Spec("web");
        spec = spec with
        {
            TaskTemplate = spec.TaskTemplate with
            {
                Resources = new() { Limits = new() { NanoCpus = limit }, Reservations = new() { NanoCpus = reserved } },
            },
        };
        Assert.Equal(message, Assert.Single(ServiceSpecValidation.Check(spec)).Message);
    }

    public static TheoryData<ContainerSpec, string> Nonsense => new()
    {
        { new() { Image = "a", CapabilityAdd = ["NET_ADMIN", "CAP_FOO"] }, "unknown capability: \"CAP_FOO\"" },
        { new() { Image = "a", CapabilityDrop = ["all", "bar"] }, "unknown capability: \"CAP_BAR\"" },
        { new() { Image = "a", Ulimits = [new() { Name = "foo", Soft = 1, Hard = 1 }] }, "invalid ulimit type: foo" },
        { new()
        {
            Image = "a", Ulimits = [new() { Name = "nofile", Soft = 2, Hard = 1 }],
        }, "ulimit soft limit must be less than or equal to hard limit: 2 > 1" },
        { new() { Image = "a", StopSignal = "FOO" }, "Invalid signal: FOO" },
        { new() { Image = "a", OomScoreAdj = 1001 }, "Invalid value 1001, range for oom score adj is [-1000, 1000]" },
        { new()
        {
            Image = "a", Sysctls = new Dictionary<string, string> { ["vm.swappiness"] = "1" },
        }, "sysctl 'vm.swappiness' is not allowed: it is a setting of the host, not of the container" },
        { new()
        {
            Image = "a", Hosts = ["nowhere db"],
        }, "'nowhere db' is not a line of /etc/hosts: write IP NAME, or host-gateway NAME for the host that runs the task" },
        { new()
        {
            Image = "a", Mounts = [new() { Type = "tmpfs", Target = "/t", TmpfsOptions = new() { Options = [["huge", "some"]] } }],
        }, "the tmpfs at '/t': "
            + TmpfsValidation.Problem("huge=some") },
        { new()
        {
            Image = "a", Env = ["A={{.Foo}}"],
        }, "the template 'A={{.Foo}}' fails at column 5: there is no field 'Foo'; the fields are Service, Node, Task" },
        { new()
        {
            Image = "a", Hostname = "{{.Service.Name}}-{{.Slot}}",
        }, "the template '{{.Service.Name}}-{{.Slot}}' fails at column 21: "
            + "there is no field 'Slot'; the fields are Service, Node, Task" },
        { new()
        {
            Image = "a", Mounts = [new() { Type = "volume", Source = "v-{{slot}}", Target = "/d" }],
        }, "the template 'v-{{slot}}' fails at column 5: function \"slot\" not defined" },
    };

    [Theory]
    [MemberData(nameof(Nonsense))]
    public void What_no_node_could_run_is_refused_before_there_are_tasks(ContainerSpec container, string message)
    {
        var spec = Scene.Spec("web") with { TaskTemplate = new() { ContainerSpec = container } };
        Assert.Equal(message, Assert.Single(ServiceSpecValidation.Check(spec)).Message);
    }

    [Fact]
    public void A_job_completes_at_least_once_and_is_not_rolled_out()
    {
        var spec = Scene.Spec("job") with
        {
            Mode = new() { ReplicatedJob = new() { MaxConcurrent = 0, TotalCompletions = 0 } },
            UpdateConfig = new(),
            RollbackConfig = new(),
        };
        Assert.Equal(
            ["Mode.ReplicatedJob.MaxConcurrent", "Mode.ReplicatedJob.TotalCompletions", "RollbackConfig", "UpdateConfig"],
            ServiceSpecValidation.Check(spec).Select(p => p.Where).Order(StringComparer.Ordinal));
        Assert.Empty(ServiceSpecValidation.Check(Scene.Spec("job") with { Mode = new() { GlobalJob = new() } }));
    }

    [Fact]
    public void Templates_and_kernel_settings_that_mean_something_are_accepted()
    {
        var container = new ContainerSpec
        {
            Image = "a",
            Env = ["A={{.Node.ID}}{{ .Task.Slot }}", "B={{index .Service.Labels \"tier\"}}"],
            Hostname = "{{.Service.Name}}-{{.Task.Slot}}",
            Hosts = ["host-gateway host.docker.internal", "10.0.0.7 db cache"],
            Mounts = [new() { Type = "tmpfs", Target = "/t", TmpfsOptions = new() { Options = [["noexec"], ["uid", "1000"]] } }],
            CapabilityAdd = ["ALL"],
            CapabilityDrop = ["net_raw"],
            StopSignal = "SIGRTMIN+3",
            Sysctls = new Dictionary<string, string> { ["net.core.somaxconn"] = "10", ["kernel.shmmax"] = "1" },
            Ulimits = [new() { Name = "nofile", Soft = -1, Hard = -1 }],
        };
        Assert.Empty(ServiceSpecValidation.Check(Scene.Spec("web") with { TaskTemplate = new() { ContainerSpec = container } }));
    }

    [Theory]
    [InlineData("nas", 0)]
    [InlineData("local", 1)]
    public void A_plugin_checks_the_options_of_its_volumes_itself(string driver, int problems)
    {
        var mount = new Mount
        {
            Type = "volume", Source = "data", Target = "/d",
            VolumeOptions = new()
            {
                DriverConfig = new() { Name = driver, Options = new Dictionary<string, string> { ["speed"] = "high" } },
            },
        };
        var spec = Scene.Spec("web") with { TaskTemplate = new() { ContainerSpec = new() { Image = "a", Mounts = [mount] } } };
        Assert.Equal(problems, ServiceSpecValidation.Check(spec).Count);
    }

    [Theory]
    [InlineData("pause")]
    [InlineData("continue")]
    [InlineData("rollback")]
    public void A_rollback_takes_the_failure_actions_of_an_update(string action)
    {
        var rollout = new UpdateConfig { FailureAction = action };
        Assert.Empty(ServiceSpecValidation.Check(Scene.Spec("web") with { UpdateConfig = rollout, RollbackConfig = rollout }));
    }

    [Fact]
    public void A_published_port_is_named_once()
    {
        var spec = Scene.Publishing(Scene.Spec("web"), new PortConfig { TargetPort = 80, PublishedPort = 80 },
            new PortConfig { TargetPort = 81, PublishedPort = 80 });
        Assert.Equal("published port 80/tcp is listed twice", Assert.Single(ServiceSpecValidation.Check(spec)).Message);
    }

    [Theory]
    [InlineData(NetworkMtu.Option, "1400", null)]
    [InlineData(NetworkMtu.Option, "67", "'67' is not an MTU between 68 and 65535")]
    [InlineData(NetworkMtu.Option, "1.4k", "'1.4k' is not an MTU between 68 and 65535")]
    [InlineData("encrypted", "", null)]
    [InlineData("colour", "red", "network option 'colour' is not supported yet")]
    public void A_network_s_options_are_judged(string name, string value, string? message)
    {
        var problems = NetworkValidation.Check(new() { Name = "n", Options = new Dictionary<string, string> { [name] = value } });
        Assert.Equal(message, problems is [var problem] ? problem.Message : null);
    }

    [Theory]
    [InlineData("127.0.0.1", "10.0.0.5", null)]
    [InlineData("127.0.0.1", "127.0.0.1", "published port 80/tcp is listed twice")]
    [InlineData("127.0.0.1", null, "published port 80/tcp is listed twice")]
    [InlineData("", "10.0.0.5", "published port 80/tcp is listed twice")]
    [InlineData("::1", "10.0.0.5", null)]
    [InlineData("db", "10.0.0.5", "'db' is not an IP address, so port 80:80/tcp cannot be published on it")]
    [InlineData("::01", "::1", "'::01' is not written in its usual form ::1, so port 80:80/tcp cannot be published on it")]
    public void Ports_meet_where_their_addresses_do(string? one, string? other, string? message)
    {
        var spec = Scene.Publishing(Scene.Spec("web"), new PortConfig { TargetPort = 80, PublishedPort = 80, HostIp = one },
            new PortConfig { TargetPort = 81, PublishedPort = 80, HostIp = other });
        Assert.Equal(message, ServiceSpecValidation.Check(spec) is [var problem] ? problem.Message : null);
    }

    [Theory]
    [InlineData("10.1.0.0/24", null, null, null)]
    [InlineData("10.1.0.1/24", null, null, "subnet '10.1.0.1/24' is not an IPv4 network such as 10.1.2.0/24, between /8 and /29")]
    [InlineData("10.1.0.0/24", "10.2.0.1", null, "gateway '10.2.0.1' is not a host address in subnet 10.1.0.0/24")]
    [InlineData("10.1.0.0/24", null, "10.2.0.0/25", "range '10.2.0.0/25' is not a part of subnet 10.1.0.0/24")]
    public void A_network_s_addresses_are_judged(string subnet, string? gateway, string? range, string? message)
    {
        var problems = NetworkValidation.Check(
            new() { Name = "n", Ipam = new() { Config = [new() { Subnet = subnet, Gateway = gateway, IpRange = range }] } });
        Assert.Equal(message, problems is [var problem] ? problem.Message : null);
    }
}
