using System.Globalization;
using System.Text;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Routes;
using Orchestrator.Shared.Settings;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Shared.Compose;

/// <summary>The keys of a <see cref="SettingTable{T}"/> in a <see cref="RecoveredFile"/>.</summary>
internal static class RecoveredSettings
{
    internal static YamlMap Add<T>(this YamlMap extension, ServiceSetting<T> table, ServiceSpec service, RecoveredFile file)
        where T : class =>
        table.Own(service) is { } own ? extension.Add(table.Name, Write(table.Keys, table.Name, table.List(own), file)) : extension;

    /// <summary>In the short form if that says everything.</summary>
    internal static ComposeNode Route(HttpRoute route, RecoveredFile file) =>
        RouteText.Options(route) is var options && options.All(option => option.Key is "host" or "path")
            ? YamlMap.Text(route.Host + route.Path)
            : Write(RouteKeys.Table.Keys, "", RouteText.Options(RouteText.RenameAuthService(route, file.Service)), file).Node;

    /// <summary>The volume's <c>x-orch</c>. It is empty if the labels are invalid, as those from an earlier release may be.</summary>
    internal static YamlMap Volume(Mount mount, RecoveredFile file) => VolumeLabelValidation.Check(VolumeMounts.Labels(mount)).Count > 0
        ? new()
        : Write(VolumeKeys.Table.Keys, "", Below(VolumeLabels.Prefix, VolumeMounts.Settings(mount)), file);

    private static YamlMap Write(
        IReadOnlyList<SettingKey> keys, string parent, IReadOnlyList<KeyValuePair<string, string>> pairs, RecoveredFile file)
    {
        var map = new YamlMap();
        foreach (var key in keys.Where(key => key.Parent == parent))
        {
            var values = pairs.Where(pair => pair.Key == key.Name || (key.IsRequired && pair.Key == parent))
                .Select(pair => Value(key, pair.Value, file)).ToList();
            map = key.Syntax.Shape switch
            {
                SettingShape.List => map.Add(key.Leaf, YamlMap.List(values)),
                SettingShape.Mappings => map.Add(key.Leaf, YamlMap.List(
                    from pair in pairs
                    where pair.Key == key.Name
                    from item in SettingItems.Parse(pair.Value) ?? []
                    let inner = item.Select(one => KeyValuePair.Create($"{key.Name}.{one.Key}", one.Value)).ToList()
                    select Write(keys, key.Name, inner, file).Node)),
                SettingShape.Pairs => map.Add(key.Leaf, Below(key.Name + ".", pairs)),
                _ when values is [var value] && Below(key.Name + ".", pairs).Count == 0 => map.Add(key.Leaf, value),
                _ => map.Add(key.Leaf, Write(keys, key.Name, pairs, file)),
            };
        }

        return map;
    }

    private static ComposeNode Value(SettingKey key, string text, RecoveredFile file) => key.Syntax.Shape switch
    {
        SettingShape.Number => YamlMap.Number(decimal.Parse(text, CultureInfo.InvariantCulture)),
        SettingShape.Word when text is "true" or "false" => new ScalarNode(default, text, ScalarForm.Plain),
        SettingShape.Command when VolumeLabels.ParseCommand(text) is var words && text == Encoding.UTF8.GetString(ModelJson.Write(words)) =>
            YamlMap.List(words.Select(YamlMap.Text)),
        _ when key.NamesConfig => YamlMap.Text(file.Config(text)),
        _ => YamlMap.Text(key.NamesSecret ? file.Secret(text) : text),
    };

    private static List<KeyValuePair<string, string>> Below(string prefix, IEnumerable<KeyValuePair<string, string>> pairs) =>
        [.. pairs.Where(p => p.Key.StartsWith(prefix, StringComparison.Ordinal))
            .Select(p => KeyValuePair.Create(p.Key[prefix.Length..], p.Value))];
}
