package io.meshpay.cli.mesh;

import io.meshpay.client.command.Output;
import io.meshpay.mesh.wifi.MeshInterface;
import java.io.IOException;
import tools.jackson.databind.node.ObjectNode;

/** A command that shows what the kernel knows of an IEEE 802.11s mesh. */
abstract class KernelCommand extends InterfaceCommand {
  /**
   * @param json to be filled
   */
  abstract void show(MeshInterface mesh, ObjectNode json, Output output) throws IOException;

  @Override
  final void run(Output output) throws IOException {
    try (MeshInterface mesh = MeshInterface.openIfMesh(interfaceName)) {
      ObjectNode json =
          result(mesh == null).put("interface", interfaceName).put("isInMesh", mesh != null);
      if (mesh == null) {
        output.result(
            json,
            overlayNote(),
            "To see them: mesh discover. To join a mesh with a radio: mesh join.");
      } else {
        show(mesh, json, output);
      }
    }
  }
}
