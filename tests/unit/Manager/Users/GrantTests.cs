using static Orchestrator.Tests.Unit.Manager.Users.UserScene;

namespace Orchestrator.Tests.Unit.Manager.Users;

/// <summary>
/// Ways from a spec to a host or to another stack. Each is refused in a deploy, a preview, a new service and an update, with the name of
/// the grant. With that grant the same spec is deployed, so no other mistake has refused it.
/// </summary>
public sealed class GrantTests
{
    [Fact]
    public Task A_deployer_cannot_bind_the_hosts_root() => NeedsAsync(
        "bind:/", Service("'Mounts':[{'Type':'bind','Source':'/','Target':'/host'}]"));

    [Fact]
    public Task A_deployer_cannot_bind_the_daemons_socket_even_read_only() => NeedsAsync(
        "bind-ro:/run/orch/orch.sock", Service("'Mounts':[{'Type':'bind','Source':'/run/orch/orch.sock','Target':'/s','ReadOnly':true}]"));

    [Fact]
    public Task A_deployer_cannot_bind_through_options_of_the_local_volume_driver() => NeedsAsync(
        "volume-drivers", Service("'Mounts':[{'Type':'volume','Source':'shop_x','Target':'/x',"
            + "'VolumeOptions':{'DriverConfig':{'Options':{'type':'none','o':'bind','device':'/'}}}}]"));

    [Fact]
    public Task A_deployer_cannot_use_a_volume_plugin() => NeedsAsync(
        "volume-drivers", Service("'Mounts':[{'Type':'volume','Target':'/x','VolumeOptions':{'DriverConfig':{'Name':'sshfs'}}}]"));

    [Fact]
    public Task A_deployer_cannot_use_a_device() => NeedsAsync(
        "device:/dev/sda", Service("'Orch':{'Devices':[{'PathOnHost':'/dev/sda','PathInContainer':'/dev/sda','CgroupPermissions':'rw'}]}"));

    [Fact]
    public Task A_deployer_cannot_request_a_gpu() => NeedsAsync(
        "resource:gpu", Service("'Orch':{'DeviceRequests':[{'Count':1,'Capabilities':[['gpu']]}]}"));

    [Fact]
    public Task A_deployer_cannot_share_a_cdi_device() => NeedsAsync(
        "resource:a.example/gpu=0", Service("'Orch':{'Devices':[{'PathOnHost':'a.example/gpu=0'}]}"));

    [Fact]
    public Task A_deployer_cannot_open_devices_by_a_cgroup_rule() => NeedsAsync(
        "privileged", Service("'Orch':{'DeviceCgroupRules':['b 8:* rwm']}"));

    [Fact]
    public async Task A_deployer_cannot_raise_a_priority_above_the_default()
    {
        await (await CreateAsync()).SucceedAsync("ci", "POST", "/services/create", With("low"));
        await (await CreateAsync()).RefusedAsync("POST", "/services/create", With("high"), "high-priority");
        await (await CreateAsync("high-priority")).SucceedAsync("ci", "POST", "/services/create", With("high"));

        static string With(string priority) => Service(service: $"'Orch':{{'Priority':'{priority}'}}");
    }

    [Fact]
    public Task A_deployer_cannot_run_privileged() => NeedsAsync(
        "privileged", Service("'Orch':{'Privileged':true}"));

    [Fact]
    public Task A_deployer_cannot_run_a_privileged_hook() => NeedsAsync(
        "privileged", Service("'Hooks':{'PostStart':[{'Command':['id'],'Privileged':true}]}"));

    [Theory]
    [InlineData("'CpuRealtimeRuntime':400")]
    [InlineData("'BlockIo':{'ReadBps':[{'Path':'/dev/sda','Rate':1}]}")]
    public Task A_deployer_cannot_take_real_time_or_tune_the_disks(string member) => NeedsAsync(
        "host-resources", Service($"'Orch':{{{member}}}"));

    [Theory]
    [InlineData("PidOf")]
    [InlineData("IpcOf")]
    public async Task A_deployer_cannot_join_the_namespace_of_a_service_and_its_stack_runs_without(string member)
    {
        var (scene, service) = (await CreateAsync(), Service($"'Orch':{{'{member}':'shop_db'}}"));
        await scene.RefusedAsync("POST", "/services/create", service, "host-namespaces");
        var deploy = await scene.SucceedAsync("ci", "PUT", "/orch/stacks/shop", Stack(service));
        Assert.Contains("host-namespaces", deploy.Text, StringComparison.Ordinal);
        Assert.Null(scene.Spec("shop_web").TaskTemplate.ContainerSpec!.Orch);
        await scene.RefusedAsync("POST", $"/services/shop_web/update?version={scene.State.Index}", service, "host-namespaces");

        var granted = await CreateAsync("host-namespaces");
        await granted.SucceedAsync("ci", "PUT", "/orch/stacks/shop", Stack(service));
        Assert.NotNull(granted.Spec("shop_web").TaskTemplate.ContainerSpec!.Orch);
    }

    [Fact]
    public Task A_deployer_cannot_add_a_capability() => NeedsAsync(
        "capability:CAP_SYS_ADMIN", Service("'CapabilityAdd':['sys_admin']"));

    [Fact]
    public Task A_deployer_cannot_add_all_capabilities() => NeedsAsync(
        "capability:ALL", Service("'CapabilityAdd':['all']"));

    [Fact]
    public Task A_deployer_cannot_switch_seccomp_off() => NeedsAsync(
        "security-options", Service("'Privileges':{'Seccomp':{'Mode':'unconfined'}}"));

    [Fact]
    public Task A_deployer_cannot_switch_AppArmor_off() => NeedsAsync(
        "security-options", Service("'Privileges':{'AppArmor':{'Mode':'disabled'}}"));

    [Fact]
    public Task A_deployer_cannot_switch_SELinux_labels_off() => NeedsAsync(
        "security-options", Service("'Privileges':{'SELinuxContext':{'Disable':true}}"));

    [Fact]
    public Task A_deployer_cannot_leave_the_user_namespace() => NeedsAsync(
        "host-namespaces", Service("'Privileges':{'UserNamespace':'host'}"));

    [Fact]
    public Task A_deployer_cannot_see_the_hosts_processes() => NeedsAsync(
        "host-namespaces", Service("'Orch':{'PidMode':'host'}"));

    [Fact]
    public Task A_deployer_cannot_share_the_hosts_memory() => NeedsAsync(
        "host-namespaces", Service("'Orch':{'IpcMode':'host'}"));

    [Fact]
    public Task A_deployer_cannot_share_the_hosts_name() => NeedsAsync(
        "host-namespaces", Service("'Orch':{'UTSMode':'host'}"));

    [Fact]
    public Task A_deployer_cannot_see_the_hosts_cgroups() => NeedsAsync(
        "host-namespaces", Service("'Orch':{'CgroupnsMode':'host'}"));

    [Fact]
    public Task A_deployer_cannot_set_a_sysctl() => NeedsAsync(
        "sysctl:net.ipv4.ip_forward", Service("'Sysctls':{'net.ipv4.ip_forward':'1'}"));

    [Fact]
    public Task A_deployer_cannot_escape_the_OOM_killer() => NeedsAsync(
        "host-resources", Service("'OomScoreAdj':-1000"));

    [Fact]
    public Task A_deployer_cannot_get_real_time_priority() => NeedsAsync(
        "host-resources", Service("'Ulimits':[{'Name':'rtprio','Soft':99,'Hard':99}]"));

    [Fact]
    public Task A_deployer_cannot_join_the_hosts_network() => NeedsAsync(
        "network:host", Service(task: "'Networks':[{'Target':'host'}]"));

    [Fact]
    public Task A_deployer_cannot_let_a_log_driver_connect_from_the_host() => NeedsAsync(
        "log-driver:syslog", Service(task: "'LogDriver':{'Name':'syslog','Options':{'syslog-address':'udp://192.0.2.1:514'}}"));

    [Fact]
    public Task A_deployer_cannot_take_the_hosts_ssh_port() => NeedsAsync(
        "port:22", Service(service: "'EndpointSpec':{'Ports':[{'TargetPort':22,'PublishedPort':22}]}"));

    [Fact]
    public Task A_deployer_cannot_take_the_cluster_port() => NeedsAsync(
        "port:2377", Service(service: "'EndpointSpec':{'Ports':[{'TargetPort':80,'PublishedPort':2377}]}"));

    [Fact]
    public Task A_deployer_cannot_take_another_stacks_port_on_other_nodes() => NeedsAsync(
        "port:5432", Service(service: "'EndpointSpec':{'Ports':[{'TargetPort':80,'PublishedPort':5432,'PublishMode':'host'}]}"));

    [Fact]
    public Task A_deployer_cannot_join_another_stacks_network() => NeedsAsync(
        "network:bank_net", Service(task: "'Networks':[{'Target':'bank_net'}]"));

    [Fact]
    public Task A_deployer_cannot_join_it_through_the_deprecated_member() => NeedsAsync(
        "network:bank_net", Service(service: "'Networks':[{'Target':'bank_net'}]"));

    [Fact]
    public Task A_deployer_cannot_mount_another_stacks_secret() => NeedsAsync(
        "secret:bank_key", Service("'Secrets':[{'SecretName':'bank_key','File':{'Name':'key'}}]"));

    [Fact]
    public Task A_deployer_cannot_mount_another_stacks_config() => NeedsAsync(
        "config:bank_conf", Service("'Configs':[{'ConfigName':'bank_conf','File':{'Name':'/conf'}}]"));

    [Fact]
    public Task A_deployer_cannot_mount_another_stacks_volume() => NeedsAsync(
        "volume:bank_data", Service("'Mounts':[{'Type':'volume','Source':'bank_data','Target':'/x'}]"));

    [Fact]
    public Task A_deployer_cannot_mount_a_volume_of_a_stack_with_a_longer_name() => NeedsAsync(
        "volume:shop_eu_data", Service("'Mounts':[{'Type':'volume','Source':'shop_eu_data','Target':'/x'}]"));

    [Fact]
    public Task A_deployer_cannot_mount_a_volume_with_its_prefix_that_another_stack_uses() => NeedsAsync(
        "volume:shop_archive", Service("'Mounts':[{'Type':'volume','Source':'shop_archive','Target':'/x'}]"));

    [Fact]
    public async Task A_volume_with_another_number_is_another_volume()
    {
        var scene = await CreateAsync();
        await scene.AdminAsync("POST", "/services/create", """
            {'Name':'other','TaskTemplate':{'ContainerSpec':{'Image':'auth','Mounts':[{'Type':'volume','Source':'shop_1','Target':'/x'}]}}}
            """);
        await scene.SucceedAsync("ci", "PUT", "/orch/stacks/shop", Mounting("shop_2"));
        await scene.RefusedAsync("PUT", "/orch/stacks/shop", Mounting("shop_1"), "volume:shop_1");
        await scene.RefusedAsync("PUT", "/orch/stacks/shop", Mounting("shop_{{.Task.Slot}}"), "volume:shop_");

        static string Mounting(string volume) => Stack(Service($"'Mounts':[{{'Type':'volume','Source':'{volume}','Target':'/x'}}]"));
    }

    [Fact]
    public Task A_deployer_cannot_route_a_path_of_another_stacks_host() => NeedsAsync(
        "route:bank.example", Service(service: "'Orch':{'Routes':[{'Host':'bank.example','Path':'/login','Port':80}]}"));

    [Fact]
    public Task A_deployer_cannot_route_a_host_below_another_stacks_wildcard() => NeedsAsync(
        "route:pay.apps.example", Service(service: "'Orch':{'Routes':[{'Host':'pay.apps.example','Port':80}]}"));

    [Fact]
    public Task A_deployer_cannot_route_a_path_of_the_registry() => NeedsAsync(
        "route:registry.example", Service(service: "'Orch':{'Routes':[{'Host':'registry.example','Path':'/v2','Port':80}]}"));

    [Fact]
    public Task A_deployer_cannot_give_a_TCP_route_another_stacks_host() => NeedsAsync(
        "route:bank.example", Service(service: "'Orch':{'Routes':[{'Host':'bank.example','Protocol':'tcp','Port':80,'Published':8883}]}"));

    [Fact]
    public Task A_deployer_cannot_give_a_TCP_route_a_port_of_the_hosts() => NeedsAsync(
        "port:993", Service(service: "'Orch':{'Routes':[{'Host':'shop.example','Protocol':'tcp','Port':143,'Published':993}]}"));

    [Fact]
    public Task A_deployer_cannot_route_a_wildcard() => NeedsAsync(
        "route:*.shop.example", Service(service: "'Orch':{'Routes':[{'Host':'*.shop.example','Port':80}]}"));

    [Fact]
    public Task A_deployer_cannot_guard_a_route_with_another_stacks_secret() => NeedsAsync(
        "secret:bank_key", Service(service: "'Orch':{'Routes':[{'Host':'shop.example','Port':80,'BasicAuth':{'Secret':'bank_key'}}]}"));

    [Fact]
    public Task A_deployer_cannot_give_labels_to_another_proxy() => NeedsAsync(
        "traefik", Service("'Labels':{'traefik.http.routers.a.rule':'Host(`bank.example`)'}"));

    [Fact]
    public Task A_deployer_cannot_run_another_stacks_built_image() => NeedsAsync(
        "image:bank_db", Service(image: "bank_db:latest"));

    [Fact]
    public Task A_deployer_cannot_run_it_by_its_digest_under_another_name() => NeedsAsync(
        "image:bank_db", Service(image: $"web@{Digest}"));

    [Fact]
    public Task A_deployer_cannot_run_another_stacks_image_from_the_registry() => NeedsAsync(
        "image:node1:5000/bank/db", Service(image: "node1:5000/bank/db:1"));

    [Fact]
    public Task A_deployer_cannot_run_it_through_the_registrys_route() => NeedsAsync(
        "image:registry.example/bank/db", Service(image: "registry.example/bank/db:1"));

    private static async Task NeedsAsync(string grant, string service)
    {
        var scene = await CreateAsync();
        await scene.RefusedAsync("PUT", "/orch/stacks/shop", Stack(service), grant);
        await scene.RefusedAsync("POST", "/orch/stacks/shop/preview", Stack(service), grant);
        await scene.RefusedAsync("POST", "/services/create", service, grant);
        await scene.SucceedAsync("ci", "POST", "/services/create", Service());
        await scene.RefusedAsync("POST", $"/services/shop_web/update?version={scene.State.Index}", service, grant);

        await (await CreateAsync(grant)).SucceedAsync("ci", "PUT", "/orch/stacks/shop", Stack(service));
    }
}
